namespace Netcd.Core.State.V2;

/// <summary>Maps a v2 request of the Raft log to its operation on a store.</summary>
internal static class V2Executor
{
    /// <summary>Executes a request. The result is the default value if the request has no response.</summary>
    /// <param name="store">The store to change.</param>
    /// <param name="request">The request.</param>
    /// <param name="now">The time, used only for the TTLs shown in responses.</param>
    /// <param name="changesDirectories">Whether every update may change a directory's TTL.</param>
    public static V2Result Execute(V2Store store, V2Request request, long now, bool changesDirectories)
    {
        if (request.Method == V2Request.Sync)
        {
            store.DeleteExpired(request.Time, now);
            return default;
        }

        (string path, string value, V2Ttl ttl) = (request.Path, request.Value, request.Ttl);
        bool compares = request.PrevIndex > 0 || request.PrevValue.Length > 0;
        return request.Method switch
        {
            V2Request.Get => store.Get(path, request.Recursive, now),
            V2Request.Delete when compares => store.CompareAndDelete(path, request.PrevValue, request.PrevIndex, now),
            V2Request.Delete => store.Delete(path, request.Directory, request.Recursive, now),
            V2Request.Post => store.CreateInOrder(path, request.Directory, value, ttl, now),
            V2Request.Put when request.PrevExist == false => store.Create(path, request.Directory, value, ttl, now),
            V2Request.Put when compares =>
                store.CompareAndSwap(path, request.PrevValue, request.PrevIndex, value, ttl, now),
            V2Request.Put when request.PrevExist is null => store.Set(path, request.Directory, value, ttl, now),
            V2Request.Put when request.UpdatesDirectory || changesDirectories => store.Update(path, value, ttl, now),
            V2Request.Put => store.UpdateFile(path, value, ttl, now),
            _ => default,
        };
    }
}
