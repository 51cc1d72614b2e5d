<linker>
  <!--
    SharpYaml passes options to the constructor of Regex, so the compiler keeps the engine for
    RegexOptions.NonBacktracking. Nothing uses that option, and the native program throws if it is given.
  -->
  <assembly fullname="System.Text.RegularExpressions">
    <type fullname="System.Text.RegularExpressions.Symbolic.SymbolicRegexRunnerFactory">
      <method body="remove" signature="System.Text.RegularExpressions.RegexRunner CreateInstance()" />
      <method
        body="remove"
        signature="System.Void .ctor(System.Text.RegularExpressions.RegexTree,System.Text.RegularExpressions.RegexOptions,System.TimeSpan)" />
    </type>
  </assembly>
</linker>
