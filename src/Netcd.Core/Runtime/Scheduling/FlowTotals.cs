using System.Runtime.InteropServices;

namespace Netcd.Core.Runtime.Scheduling;

/// <summary>Adds up the cost of each flow. When the table is full, its cheaper half is dropped. Thread-safe.</summary>
internal sealed class FlowTotals
{
    /// <summary>The maximum number of flows that are kept.</summary>
    public const int MaxFlows = 1024;

    private readonly Lock _lock = new();
    private Dictionary<Flow, FlowCost> _flows = [];

    public void Add(in Flow flow, in FlowCost cost)
    {
        lock (_lock)
        {
            if (_flows.Count == MaxFlows && !_flows.ContainsKey(flow))
            {
                _flows = new(Ranked().Take(MaxFlows / 2));
            }

            CollectionsMarshal.GetValueRefOrAddDefault(_flows, flow, out _) += cost;
        }
    }

    /// <summary>Returns the totals and starts again from zero.</summary>
    public KeyValuePair<Flow, FlowCost>[] Drain()
    {
        lock (_lock)
        {
            KeyValuePair<Flow, FlowCost>[] flows = [.. _flows];
            _flows.Clear();
            return flows;
        }
    }

    /// <summary>Returns the totals, the most expensive flow first.</summary>
    public KeyValuePair<Flow, FlowCost>[] Ranked()
    {
        lock (_lock)
        {
            return [.. _flows.OrderByDescending(static flow => flow.Value.Weight)];
        }
    }
}
