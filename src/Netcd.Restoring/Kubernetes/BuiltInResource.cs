namespace Netcd.Restoring.Kubernetes;

/// <summary>A resource that the API server has without a CustomResourceDefinition.</summary>
/// <param name="Directory">Where its objects are, below the root.</param>
/// <param name="Group">Its API group, which is empty for the core group.</param>
/// <param name="Names">Its plural, its singular and its short names.</param>
/// <param name="HasStatus">Whether the third field of its protobuf message is a status.</param>
internal sealed record BuiltInResource(string Directory, string Group, string[] Names, bool HasStatus)
{
    public const string Namespaces = "namespaces";
    public const string Definitions = "apiextensions.k8s.io/customresourcedefinitions";
    public const string Services = "services/specs";
    public const string Endpoints = "services/endpoints";
    public const string Claims = "persistentvolumeclaims";
    public const string Volumes = "persistentvolumes";
    public const string Secrets = "secrets";
    public const string Accounts = "serviceaccounts";
    public const string Events = "events";
    public const string Leases = "leases";

    // Each entry has the plural, the singular and the short names. A star marks a status, and a directory that is not
    // the plural follows an equals sign.
    private static readonly (string Group, string Resources)[] Table =
    [
        ("", "configmaps,configmap,cm endpoints,ep=services/endpoints events,event,ev limitranges,limitrange,limits "
            + "*namespaces,namespace,ns *nodes,node,no=minions *persistentvolumeclaims,persistentvolumeclaim,pvc "
            + "*persistentvolumes,persistentvolume,pv *pods,pod,po podtemplates,podtemplate "
            + "*replicationcontrollers,replicationcontroller,rc=controllers *resourcequotas,resourcequota,quota "
            + "secrets,secret serviceaccounts,serviceaccount,sa *services,service,svc=services/specs"),
        ("admissionregistration.k8s.io", "mutatingadmissionpolicies,mutatingadmissionpolicy "
            + "mutatingadmissionpolicybindings,mutatingadmissionpolicybinding "
            + "mutatingwebhookconfigurations,mutatingwebhookconfiguration "
            + "*validatingadmissionpolicies,validatingadmissionpolicy "
            + "validatingadmissionpolicybindings,validatingadmissionpolicybinding "
            + "validatingwebhookconfigurations,validatingwebhookconfiguration"),
        ("apiextensions.k8s.io", $"*customresourcedefinitions,customresourcedefinition,crd,crds={Definitions}"),
        ("apiregistration.k8s.io", "*apiservices,apiservice=apiregistration.k8s.io/apiservices"),
        ("apps", "controllerrevisions,controllerrevision *daemonsets,daemonset,ds *deployments,deployment,deploy "
            + "*replicasets,replicaset,rs *statefulsets,statefulset,sts"),
        ("autoscaling", "*horizontalpodautoscalers,horizontalpodautoscaler,hpa"),
        ("batch", "*cronjobs,cronjob,cj *jobs,job"),
        ("certificates.k8s.io", "*certificatesigningrequests,certificatesigningrequest,csr "
            + "clustertrustbundles,clustertrustbundle"),
        ("coordination.k8s.io", "leases,lease"),
        ("discovery.k8s.io", "endpointslices,endpointslice"),
        ("flowcontrol.apiserver.k8s.io", "*flowschemas,flowschema "
            + "*prioritylevelconfigurations,prioritylevelconfiguration"),
        ("networking.k8s.io", "ingressclasses,ingressclass *ingresses,ingress,ing=ingress ipaddresses,ipaddress,ip "
            + "networkpolicies,networkpolicy,netpol *servicecidrs,servicecidr"),
        ("node.k8s.io", "runtimeclasses,runtimeclass"),
        ("policy", "*poddisruptionbudgets,poddisruptionbudget,pdb"),
        ("rbac.authorization.k8s.io", "clusterrolebindings,clusterrolebinding clusterroles,clusterrole "
            + "rolebindings,rolebinding roles,role"),
        ("resource.k8s.io", "deviceclasses,deviceclass *resourceclaims,resourceclaim "
            + "resourceclaimtemplates,resourceclaimtemplate resourceslices,resourceslice"),
        ("scheduling.k8s.io", "priorityclasses,priorityclass,pc"),
        ("storage.k8s.io", "csidrivers,csidriver csinodes,csinode csistoragecapacities,csistoragecapacity "
            + "storageclasses,storageclass,sc *volumeattachments,volumeattachment "
            + "volumeattributesclasses,volumeattributesclass,vac"),
    ];

    private static readonly Dictionary<string, BuiltInResource> ByDirectory = (
        from row in Table
        from entry in row.Resources.Split(' ')
        let parts = entry.TrimStart('*').Split('=')
        let names = parts[0].Split(',')
        select new BuiltInResource(parts is [_, var path] ? path : names[0], row.Group, names, entry[0] == '*'))
        .ToDictionary(static resource => resource.Directory);

    public static IEnumerable<BuiltInResource> All => ByDirectory.Values;

    public static BuiltInResource? In(string directory) => ByDirectory.GetValueOrDefault(directory);

    /// <summary>Returns whether a directory of this name lies directly below a root.</summary>
    public static bool IsDirectory(string name) => name is "services" or "ranges" || ByDirectory.ContainsKey(name);
}
