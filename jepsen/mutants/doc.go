// Command mutants shows that the harness would notice if deliberd were wrong. A mutant
// is deliberd with one mistake, a short schedule, and the checker that must find it.
//
//	go run ./jepsen/mutants [-run regexp] [-part k/n] [-runs 8] [-long] [-out folder] [-write jepsen/mutants/README.md]
//
// It gives the patches in testdata to internal/testkit/mutate. README.md describes their check.
//
// It runs on Linux. Mutants whose faults need root are skipped without it. Exit code 1 says
// that a mutant survived or a control failed; 2, that a mutant could not be judged.
package main
