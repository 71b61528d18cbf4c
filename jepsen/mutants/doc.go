// Command mutants shows that the harness would notice if deliberd were wrong. A mutant
// is deliberd with one mistake, a short schedule, and the checker that must find it.
//
//	go run ./jepsen/mutants [-run regexp] [-part k/n] [-runs 8] [-long] [-out folder] [-write jepsen/mutants/README.md]
//
// One program is built, with go build -overlay. It holds all mistakes, and the variable
// JEPSEN_MUTANT switches one on; the source has no hooks for them. Without the variable
// the same program is the control, which must pass each schedule that was used.
//
// It runs on Linux. Mutants whose faults need root are skipped without it. Exit code 1 says
// that a mutant survived or a control failed; 2, that nothing could be judged.
package main
