using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using Microsoft.Build.Framework;
using Microsoft.Build.Utilities;
using Mono.Cecil;

namespace Netcd.Packaging;

/// <summary>
/// An MSBuild task that copies libraries under new names, and makes copies of their consumers refer to those names.
/// The types of the libraries become internal, so that an application's compiler does not confuse them with those of
/// the originals. MSBuild compiles this file for .NET Standard 2.0.
/// </summary>
public sealed class MakePrivateCopies : Task
{
    /// <summary>The paths of the libraries.</summary>
    [Required]
    public string[] Libraries { get; set; }

    /// <summary>The paths of the assemblies that use the libraries. Their symbols must be beside them.</summary>
    [Required]
    public string[] Consumers { get; set; }

    /// <summary>The paths of all assemblies that the libraries and the consumers refer to.</summary>
    [Required]
    public string[] References { get; set; }

    /// <summary>The prefix for the name of each library.</summary>
    [Required]
    public string Prefix { get; set; }

    /// <summary>The existing directory that receives the copies.</summary>
    [Required]
    public string OutputDirectory { get; set; }

    /// <inheritdoc/>
    public override bool Execute()
    {
        string[] names = Libraries.Select(Path.GetFileNameWithoutExtension).ToArray();
        string[] consumers = Consumers.Select(Path.GetFileNameWithoutExtension).ToArray();
        using var resolver = new OriginalResolver(Prefix);
        foreach (string directory in References.Select(Path.GetDirectoryName).Distinct())
        {
            resolver.AddSearchDirectory(directory);
        }

        foreach (string path in Libraries.Concat(Consumers))
        {
            bool isConsumer = Consumers.Contains(path);
            using ModuleDefinition module = ModuleDefinition.ReadModule(
                path, new ReaderParameters { AssemblyResolver = resolver, ReadSymbols = isConsumer });
            foreach (AssemblyNameReference reference in module.AssemblyReferences.Where(r => names.Contains(r.Name)))
            {
                Rename(reference);
            }

            if (!isConsumer)
            {
                Rename(module.Assembly.Name);
                module.Name = Prefix + module.Name;
                module.Attributes &= ~ModuleAttributes.StrongNameSigned;
                RenameInTrimmerFiles(module);
                MakeInternal(module, names.Select(name => Prefix + name).Concat(consumers));
            }

            module.Write(
                Path.Combine(OutputDirectory, module.Name),
                new WriterParameters { WriteSymbols = isConsumer, DeterministicMvid = true });
        }

        return true;
    }

    private static void MakeInternal(ModuleDefinition module, IEnumerable<string> friends)
    {
        foreach (TypeDefinition type in module.Types)
        {
            type.IsNotPublic = true;
        }

        TypeSystem system = module.TypeSystem;
        var visibleTo = new TypeReference(
            "System.Runtime.CompilerServices", "InternalsVisibleToAttribute", module, system.CoreLibrary);
        var constructor = new MethodReference(".ctor", system.Void, visibleTo) { HasThis = true };
        constructor.Parameters.Add(new ParameterDefinition(system.String));
        foreach (string friend in friends)
        {
            var attribute = new CustomAttribute(constructor);
            attribute.ConstructorArguments.Add(new CustomAttributeArgument(system.String, friend));
            module.Assembly.CustomAttributes.Add(attribute);
        }
    }

    /// <summary>The trimmer warns about embedded instructions that name another assembly than their own.</summary>
    private void RenameInTrimmerFiles(ModuleDefinition module)
    {
        const string Element = "<assembly fullname=\"";
        for (int i = 0; i < module.Resources.Count; i++)
        {
            if (module.Resources[i] is EmbeddedResource file
                && file.Name.StartsWith("ILLink.", StringComparison.Ordinal))
            {
                string xml = Encoding.UTF8.GetString(file.GetResourceData()).Replace(Element, Element + Prefix);
                module.Resources[i] = new EmbeddedResource(file.Name, file.Attributes, Encoding.UTF8.GetBytes(xml));
            }
        }
    }

    /// <summary>Also removes the publisher's key, because its signature does not cover the copy.</summary>
    private void Rename(AssemblyNameReference name)
    {
        name.Name = Prefix + name.Name;
        name.PublicKey = Array.Empty<byte>();
    }

    /// <summary>Finds a renamed library under its original name, because its copy may not be written yet.</summary>
    private sealed class OriginalResolver(string prefix) : DefaultAssemblyResolver
    {
        public override AssemblyDefinition Resolve(AssemblyNameReference name) =>
            base.Resolve(new AssemblyNameReference(name.Name.Replace(prefix, ""), name.Version));
    }
}
