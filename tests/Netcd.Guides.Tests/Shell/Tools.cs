namespace Netcd.Guides.Tests.Shell;

/// <summary>netcd's programs, as the reader of a guide has them on the path.</summary>
internal static class Tools
{
    /// <summary>Puts links to them into a folder: to the published ones where those are tested, else to those built along.</summary>
    public static void LinkTo(string folder)
    {
        File.CreateSymbolicLink(Path.Join(folder, "etcd"), Path.GetFullPath(NetcdServer.Path));
        File.CreateSymbolicLink(Path.Join(folder, "etcdctl"), NetcdServer.Tools.Etcdctl);
        File.CreateSymbolicLink(Path.Join(folder, "etcdutl"), NetcdServer.Tools.Etcdutl!);
        File.CreateSymbolicLink(
            Path.Join(folder, "Netcd.Simulation"), RepositoryPaths.Executable("tools/Netcd.Simulation"));
    }

    /// <summary>Puts links to servers of real etcd beside them: <c>etcd-3.4</c>, <c>etcd-3.5</c>.</summary>
    public static void LinkRealTo(string folder)
    {
        File.CreateSymbolicLink(Path.Join(folder, "etcd-3.4"), RealEtcd.V34.Etcd);
        File.CreateSymbolicLink(Path.Join(folder, "etcd-3.5"), RealEtcd.V35.Etcd);
    }
}
