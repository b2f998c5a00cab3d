package erasure

import (
	"encoding/hex"
	"testing"
)

func TestRawFlagBytes(t *testing.T) {
	q := span{volume: 0x0102, off: 3, size: 4}
	const rest = "0201000000000000" + "0300000000000000" + "04000000"
	for raw, want := range map[bool]string{false: "01" + rest, true: "41" + rest} {
		if got, err := readCall.Request.Encode(shardRead{span: q, raw: raw}); err != nil || hex.EncodeToString(got) != want {
			t.Errorf("raw %v: got %x, %v, want %s", raw, got, err, want)
		}
	}
}
