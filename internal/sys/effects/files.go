package effects

import "strings"

var fileTools = []program{
	{names: "rm unlink rimraf srm", refine: destroysOperands},
	{names: "remove-item ri del erase rd clear-content", refine: destroysOperands}, // PowerShell's
	{names: "cp", refine: func(c *call) {
		if c.fits("/dev/null *") && !c.disposable(c.operands[1:]...) {
			c.Does = Destroy
		}
	}},
	{names: "shred", options: "-ns= --iterations= --size=", refine: destroysOperands},
	{names: "truncate", options: "-s= -r< --size=", refine: destroysOperands},
	{names: "dd", depth: noAction, refine: func(c *call) {
		c.Files = nil
		for _, operand := range c.operands {
			key, name, _ := strings.Cut(operand, "=")
			if key == "if" || key == "of" {
				c.Files = append(c.Files, name)
			}
			if key == "of" && !among(name, "/dev/null /dev/stdout") && !c.disposable(name) {
				c.Does = Destroy
			}
		}
	}},
	{names: "mkfs mkfs.* wipefs blkdiscard lvremove vgremove", forms: []form{{"*", Destroy}}},
	{names: "diskutil zfs zpool btrfs", depth: 1,
		forms: []form{{"... erase*|destroy|delete*|rollback|partitionDisk", Destroy}}},
	{names: "tar zip unzip gzip gunzip", depth: noAction, options: "-fC<"},
}

// destroysOperands takes a command without operands to get them from another, as after xargs.
func destroysOperands(c *call) {
	if !c.plain && (len(c.operands) == 0 || !c.disposable(c.operands...)) {
		c.Does = Destroy
	}
}
