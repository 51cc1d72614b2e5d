using System.Buffers;
using System.Collections;

namespace Netcd.Core.State.V2;

/// <summary>The children of a directory that a read shows, in the byte order of their names.</summary>
/// <remarks>The tree is immutable, so a listing refers to it instead of copying it.</remarks>
internal sealed class V2Listing(V2Node directory, string path, bool recursive, long now) : IEnumerable<V2NodeView>
{
    /// <summary>Returns the view of a node, with its children if it is a directory.</summary>
    public static V2NodeView List(V2Node node, string key, string path, bool recursive, long now) =>
        node.Represent(key, now, node.IsDirectory ? new V2Listing(node, path, recursive, now) : null);

    /// <inheritdoc/>
    public IEnumerator<V2NodeView> GetEnumerator() =>
        Visible().Select(child => ViewOf(child.Key, child.Value)).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>
    /// Takes one step for each child. A small file is written without allocating a view, and its step returns null.
    /// Any other child is returned, and the caller must write it before the next step.
    /// </summary>
    public IEnumerable<V2NodeView?> WriteSmallFiles(GoJsonWriter json, string prefix)
    {
        string parent = V2Path.Child(path, "");
        var key = new ArrayBufferWriter<char>();
        foreach ((string name, V2Node child) in Visible())
        {
            if (child.IsDirectory || child.Value.Length > V2NodeView.StepLength)
            {
                yield return ViewOf(name, child);
                continue;
            }

            key.ResetWrittenCount();
            key.Write(parent);
            key.Write(name);
            V2NodeView.WriteFile(json, prefix, key.WrittenSpan, child, now);
            yield return null;
        }
    }

    private IEnumerable<KeyValuePair<string, V2Node>> Visible() =>
        directory.Children!.Where(static child => !child.Key.StartsWith('_'));

    private V2NodeView ViewOf(string name, V2Node child)
    {
        string key = V2Path.Child(path, name);
        return recursive ? List(child, key, key, recursive, now) : child.Represent(key, now);
    }
}
