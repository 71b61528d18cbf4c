package merkle

import "testing"

func TestAnExportMayEndWithItsSignaturesAndNothingElse(t *testing.T) {
	t.Parallel()
	for rest, want := range map[string]bool{
		`}`: true, `,"signed":{"keys":[]}}`: true,
		``: false, `} `: false, `,"signed":{}`: false, `,"signed":1}`: false, `,"signed":{ }}`: false, `,"other":{}}`: false, `,"signed":{},"root":"00"}`: false,
	} {
		if got := endsExport([]byte(rest)); got != want {
			t.Errorf("the ending %s: got accepted: %v, want %v", rest, got, want)
		}
	}
}
