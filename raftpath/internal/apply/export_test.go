package apply

type (
	ParallelChecker = parallelChecker
	Checkpointer    = checkpointer
)
