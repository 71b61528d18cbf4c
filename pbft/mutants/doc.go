// Command mutants shows that the tests of the consensus engines would notice a bug. It gives the patches in testdata,
// or those that are named, to internal/testkit/mutate. README.md describes their checks.
//
//	go run ./pbft/mutants [-run regexp] [-base-seeds 5] [-budget 200000] [-write pbft/mutants/README.md]
//	go run ./pbft/mutants -quotes
//	go run ./pbft/mutants PATCH-OR-DIRECTORY...
//
// Exit code 1 says that a mutant survived or the unchanged code failed; 2, that a mutant could not be judged.
package main
