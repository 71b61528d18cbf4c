// Package surface turns what one viewer may see of a Coalition into AG-UI events and A2UI
// trees. It does no I/O: package a2a serves the sessions, and my_view returns the same tree.
//
// Everything here is derived from the viewer's own projection, so no output needs filtering.
package surface
