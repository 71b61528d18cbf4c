// A reader finds what a state-machine version has changed only if every branch names its feature.

package main

import (
	"go/ast"
	"go/types"
)

const machinePackage = module + "machine"

// feature checks the constants that are passed to machine.Since, or compared with the version in a machine.Ctx.
func (c *checker) feature(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.CallExpr:
		if f, ok := n.Fun.(*ast.SelectorExpr); ok && f.Sel.Name == "Since" && c.fromPackage(f, machinePackage) {
			c.namesFeature(n.Args[0])
		}
	case *ast.BinaryExpr:
		if c.isVersionInForce(n.X) {
			c.namesFeature(n.Y)
		} else if c.isVersionInForce(n.Y) {
			c.namesFeature(n.X)
		}
	}
	return true
}

func (c *checker) isVersionInForce(e ast.Expr) bool {
	sel, ok := e.(*ast.SelectorExpr)
	if !ok || sel.Sel.Name != "Version" {
		return false
	}
	field, ok := c.pkg.TypesInfo.Uses[sel.Sel].(*types.Var)
	if !ok || field.Pkg().Path() != machinePackage {
		return false
	}
	ofCtx, _, _ := types.LookupFieldOrMethod(field.Pkg().Scope().Lookup("Ctx").Type(), false, nil, "Version")
	return field == ofCtx
}

func (c *checker) namesFeature(version ast.Expr) {
	if sel, ok := version.(*ast.SelectorExpr); ok && c.fromPackage(sel, module+"internal/base/feature") {
		return
	}
	if c.pkg.TypesInfo.Types[version].Value != nil {
		c.report(version.Pos(), "feature", "name this state-machine version by a constant of internal/base/feature")
	}
}
