package node

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/volume/format"
)

// A store that runs lists its volumes again, after which a lost one looks like one that vacuum has removed.
func TestOfflineCommandVoidsTheTickOfALostVolume(t *testing.T) {
	for _, lost := range []bool{false, true} {
		cfg := aside(t, "node")
		cfg.Mountpaths = cfg.Mountpaths[:1]
		data := filepath.Join(cfg.Mountpaths[0], ".ais")
		n := start(t, cfg)
		n.bucket("photos")
		n.put("photos", "old", "some bytes")
		n.stop()
		n = start(t, cfg)
		n.put("photos", "new", "some bytes")
		n.stop()
		if lost {
			removeNewestSmallVolume(t, data)
		}
		before := readTick(t, data)

		err := Offline(t.Context(), cfg, discarded(), true, func(context.Context, string, *volume.Store) error {
			if voided := !bytes.Equal(readTick(t, data), before); voided != lost {
				t.Errorf("volume lost: %v; tick voided: %v", lost, voided)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func readTick(t *testing.T, data string) []byte {
	t.Helper()
	tick, err := os.ReadFile(filepath.Join(data, "tick"))
	if err != nil {
		t.Fatal(err)
	}
	return tick
}

func removeNewestSmallVolume(t *testing.T, data string) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(data, "volumes", "*.vol"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range slices.Backward(names) {
		content, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		header, err := format.DecodeVolumeHeader(content[:format.HeaderSize])
		if err != nil {
			t.Fatal(err)
		}
		if header.Class != format.ClassSmall {
			continue
		}
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
		return
	}
	t.Fatal("there is no small volume")
}
