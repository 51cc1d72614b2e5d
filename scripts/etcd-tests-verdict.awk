# Compares the results of etcd's end-to-end tests (the second file) with the expected ones (the first).
NR == FNR { expected[$1] = $2; next }
{
  count[$2]++
  wanted = $1 in expected ? expected[$1] : "PASS"
  if ($2 !~ "^(" wanted ")$") {
    print $1 ": expected " wanted ", got " ($2 ? $2 : "no result")
    unexpected++
  }
}
END {
  printf "%d passed, %d failed, %d skipped; %d unexpected\n", count["PASS"], count["FAIL"], count["SKIP"], unexpected
  exit unexpected > 0 || count["PASS"] + count["FAIL"] == 0
}
