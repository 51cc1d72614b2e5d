using System.Runtime.InteropServices;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Usage;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Quotas;

/// <summary>The most that a request can take from each account, whichever branches it runs.</summary>
internal sealed class QuotaDemand(QuotaTable table, QuotaAccount? user)
{
    /// <summary>The rules from which the demand was computed.</summary>
    public QuotaTable Table => table;

    /// <summary>The growth of the live data, and the bytes that count against the write rate.</summary>
    public Dictionary<QuotaAccount, (KeyUsage Growth, long Written)> Accounts { get; } = [];

    /// <summary>Whether every put that adds data may be part of a deletion by Kubernetes.</summary>
    public bool IsDeletion { get; private set; } = true;

    /// <summary>Adds an encoded put or transaction.</summary>
    public void Add(MvccStore store, InternalRequestKind kind, ReadOnlySpan<byte> request)
    {
        MvccView view = store.AcquireView();
        try
        {
            if (kind == InternalRequestKind.Put && PutRequestView.TryParse(request, out PutRequestView put))
            {
                Add(view.State, put);
            }
            else if (kind == InternalRequestKind.Txn && TxnRequestView.TryParse(request, out TxnRequestView txn))
            {
                using (txn)
                {
                    Add(view.State, txn);
                }
            }
        }
        finally
        {
            view.Release();
        }
    }

    private void Add(in ReadState state, in PutRequestView put)
    {
        QuotaAccount? account = table.OfKey(put.Key);
        if (account is null && user is null)
        {
            return;
        }

        int old = state.Index.Find(put.Key, state.Revision) is { Exists: true } found
            ? put.Key.Length + state.Decoded(found.Revision).Value.Length
            : 0;
        int size = put.IgnoreValue ? old : put.Key.Length + put.Value.Length;
        IsDeletion &= size <= old || (old > 0 && KubernetesDeletion.MayBePartOf(put.Value, size - old));
        for (; account is not null; account = account.Parent)
        {
            Add(account, new KeyUsage(old == 0 ? 1 : 0, Math.Max(0, size - old)), size + WriteRate.RecordOverhead);
        }

        if (user is not null)
        {
            Add(user, default, size + WriteRate.RecordOverhead);
        }
    }

    private void Add(in ReadState state, in TxnRequestView txn)
    {
        (QuotaDemand success, QuotaDemand failure) = (Branch(state, txn.Success), Branch(state, txn.Failure));
        IsDeletion &= success.IsDeletion && failure.IsDeletion;
        foreach (QuotaAccount account in success.Accounts.Keys.Union(failure.Accounts.Keys))
        {
            (KeyUsage a, long writtenA) = success.Accounts.GetValueOrDefault(account);
            (KeyUsage b, long writtenB) = failure.Accounts.GetValueOrDefault(account);
            var growth = new KeyUsage(Math.Max(a.Keys, b.Keys), Math.Max(a.LiveBytes, b.LiveBytes));
            Add(account, growth, Math.Max(writtenA, writtenB));
        }
    }

    private QuotaDemand Branch(in ReadState state, RequestOpEnumerator operations)
    {
        var branch = new QuotaDemand(table, user);
        foreach (RequestOpView operation in operations)
        {
            if (operation.Kind == RequestOpKind.Put)
            {
                branch.Add(state, operation.Put);
            }
            else if (operation.Kind == RequestOpKind.Txn)
            {
                branch.Add(state, operation.Txn);
            }
        }

        return branch;
    }

    private void Add(QuotaAccount account, KeyUsage growth, long written)
    {
        ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(Accounts, account, out _);
        sum = (sum.Growth + growth, sum.Written + written);
    }
}
