package seats

import "testing"

func TestANewHolderReplacesOrRemovesInheritedValues(t *testing.T) {
	stored := Values{inherited + "a": []byte("1"), inherited + "b": []byte("2"), inherited + "c": []byte("3")}
	stored, err := stored.Merge(Values{"a": []byte("4"), "b": []byte("null")})
	all, own := stored.view(true), stored.view(false)
	if err != nil || len(stored) != 2 || string(all["a"])+string(all["c"]) != "43" || len(own) != 1 {
		t.Errorf("the room reads %s, and the holder %s: %v", all, own, err)
	}
}
