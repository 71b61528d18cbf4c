package cluster

import (
	"debug/buildinfo"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/jepsen/host"
	"github.com/deliberd/deliberd/jepsen/network"
)

// Feature is something that some faults need and not every machine has.
type Feature string

// The features.
const (
	Namespaces Feature = "network namespaces"
	Disks      Feature = "loop disks"
	Syncs      Feature = "seccomp"
	Clocks     Feature = "vDSO patching"
	TestBuild  Feature = "the test build"
)

// Missing says why each feature in it cannot be had.
type Missing map[Feature]error

// Probe tries every feature, for nodes that run this program.
func Probe(binary string) Missing {
	h := host.New()
	defer h.Close()
	link, err := h.Isolate(network.Address(1))
	if err == nil {
		err = link.Close()
	}
	missing := Missing{Namespaces: err, Disks: probeDisks(), Syncs: h.WatchSyncs(), Clocks: host.CanShiftClocks(), TestBuild: probeBuild(binary)}
	for feature, err := range missing {
		if err == nil {
			delete(missing, feature)
		} else if (feature == Namespaces || feature == Disks) && os.Geteuid() != 0 {
			missing[feature] = errors.New("run as root")
		}
	}
	return missing
}

func probeDisks() error {
	w, err := host.NewWorkspace()
	if err != nil {
		return err
	}
	_, err = host.NewDisk(filepath.Join(w.Dir, "probe"))
	return errors.Join(err, w.Remove())
}

func probeBuild(binary string) error {
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return err
	}
	for _, s := range info.Settings {
		if s.Key == "-tags" && slices.Contains(strings.Split(s.Value, ","), "byzantine") {
			return nil
		}
	}
	return errors.New("build deliberd with -tags byzantine")
}
