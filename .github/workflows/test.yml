# Runs the analyzers and the tests that need only the SDK, and looks for vulnerable packages. .ci/run checks everything.
name: test

on:
  push:
    branches: [main]
  pull_request:
  # Advisories appear without a change to the code.
  schedule:
    - cron: '17 4 * * 1'

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      # The analyzers also check that the lists of the public API match the code.
      - run: dotnet build -p:RunAnalyzers=true
      - run: dotnet test --no-build

  vulnerable-packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      # Unlike `dotnet list package --vulnerable`, the audit fails on a finding, and if it cannot get the advisories.
      - run: dotnet restore --force -warnaserror -p:NuGetAudit=true -p:NuGetAuditMode=all -p:NuGetAuditLevel=low
      - run: npm audit --omit=dev --prefix src/Netcd.WebConsole/web
