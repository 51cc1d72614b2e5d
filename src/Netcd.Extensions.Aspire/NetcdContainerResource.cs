using Aspire.Hosting.ApplicationModel;

namespace Netcd.Extensions.Aspire;

/// <summary>
/// Replaces a <see cref="NetcdResource"/> when the application is published. The two share their annotations, so
/// references to the original resource, and later calls on its builder, apply to the container.
/// </summary>
internal sealed class NetcdContainerResource(NetcdResource original)
    : ContainerResource(original.Name), IResourceWithConnectionString
{
    public override ResourceAnnotationCollection Annotations => original.Annotations;

    public ReferenceExpression ConnectionStringExpression => original.ConnectionStringExpression;
}
