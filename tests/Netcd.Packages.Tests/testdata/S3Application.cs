// Uses the application's own AWS SDK, and lets an embedded member back up to a minimal S3 server in this process.
using Amazon.Runtime;
using Netcd.Embedded;

Console.WriteLine($"SDK {typeof(BasicAWSCredentials).Assembly.GetName().Version!.Major}");

var uploaded = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
await using WebApplication s3 = builder.Build();
s3.Run(async context =>
{
    await context.Request.Body.CopyToAsync(Stream.Null);
    if (context.Request.Method == "PUT")
    {
        uploaded.TrySetResult(context.Request.Headers.Authorization.ToString().Split('/')[0]);
    }
    else if (context.Request.Query.ContainsKey("list-type"))
    {
        await context.Response.WriteAsync("<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>");
    }
    else
    {
        context.Response.StatusCode = 404;
    }
});
await s3.StartAsync();

Environment.SetEnvironmentVariable("AWS_ENDPOINT_URL", s3.Urls.Single());
Environment.SetEnvironmentVariable("AWS_REGION", "us-east-1");
Environment.SetEnvironmentVariable("AWS_ACCESS_KEY_ID", "test");
Environment.SetEnvironmentVariable("AWS_SECRET_ACCESS_KEY", "test");
await using EmbeddedEtcd etcd = await EmbeddedEtcd.StartAsync(new EmbeddedEtcdOptions
{
    DataDirectory = args[0],
    Log = Console.Error.WriteLine,
    Configure = options => options with { Backup = options.Backup with { Location = "s3://bucket/backup" } },
});
Console.WriteLine(await uploaded.Task.WaitAsync(TimeSpan.FromMinutes(1)));
