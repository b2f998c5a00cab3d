package resources

import "testing"

func TestSharesLeaveAReserve(t *testing.T) {
	for files := 512; files < 1<<30; files += files / 3 {
		l := Limits{Files: files, MemoryBytes: 1 << 50}
		n := l.Network(32 << 10)
		if left := files - n.Clients - 2*n.Peers - n.Admin - 2*l.storageFiles(); left < files/17 {
			t.Errorf("%d files: %+v leaves %d", files, n, left)
		}
	}
}

// The first three rows are the examples in docs/reference/limits.md.
func TestNetwork(t *testing.T) {
	for limits, want := range map[Limits]Network{
		{1024, 16 << 30}:  {256, 10922, 192, 96, 16},
		{65536, 1 << 30}:  {2048, 682, 512, 256, 128},
		{65536, 16 << 30}: {32768, 10922, 6528, 3264, 128},
		{1, 1}:            {16, 16, 16, 8, 8},
	} {
		if got := limits.Network(32 << 10); got != want {
			t.Errorf("%+v: got %+v, want %+v", limits, got, want)
		}
	}
}
