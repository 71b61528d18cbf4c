// Package model holds the specification of finality in Promela, for the model checker Spin. Its
// tests search the models, try their mutants, and check traces of views.Machine against the same
// rules. They skip without spin and gcc. docs/internals/model.md describes the models.
package model
