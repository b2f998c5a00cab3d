package sitelink

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/mountpath/volume/format"
)

func TestAnImpossibleMessageIsRefused(t *testing.T) {
	for name, change := range map[string]func(*header, *format.Meta){
		"":                          func(*header, *format.Meta) {},
		"an unknown step":           func(h *header, _ *format.Meta) { h.Step = "other" },
		"a part without its number": func(h *header, _ *format.Meta) { h.Step = stepPart },
		"an unknown kind":           func(h *header, _ *format.Meta) { h.Kind = 9 },
		"a negative size":           func(h *header, _ *format.Meta) { h.Size = -1 },
		"an id that is not a place": func(_ *header, m *format.Meta) { m.Version[0] = 1 },
		"a stamp without successor": func(_ *header, m *format.Meta) { m.Created = ais.MakeStamp(0xffff, 0, 0, 0) },
		"a header of two lines":     func(_ *header, m *format.Meta) { m.Attributes.ContentType = "a\r\nb: c" },
		"an unknown checksum":       func(_ *header, m *format.Meta) { m.Attributes.Checksum.Algorithm = 99 },
		"a change without end":      func(_ *header, m *format.Meta) { m.Attributes.Lineage = strings.Repeat("\xff", 32) },
	} {
		h, m := header{Step: stepOffer, From: 1, Kind: siteorder.Data}, format.Meta{Created: ais.MakeStamp(1, 1, 1, 1)}
		change(&h, &m)
		h.Meta = format.AppendMeta(nil, &m)
		text, _ := json.Marshal(h)
		body := append(binary.BigEndian.AppendUint32(nil, uint32(len(text))), text...)
		if _, _, err := readHeader(bytes.NewReader(body), digestOf(text)); (err == nil) != (name == "") {
			t.Errorf("%q: got %v", name, err)
		}
		if _, _, err := readHeader(bytes.NewReader(body), digestOf(nil)); !ais.IsKind(err, ais.Invalid) {
			t.Errorf("%q with another digest: got %v", name, err)
		}
	}
}

func TestAFailedReadIsNotBlamedOnTheRemote(t *testing.T) {
	damaged, away := ais.Errorf(ais.Corrupt, "damaged"), ais.Errorf(ais.Unavailable, "away")
	if err := stream(func(io.Writer) error { return damaged }, func(r io.Reader) error { _, _ = io.ReadAll(r); return away }); err != damaged {
		t.Errorf("got %v, want %v", err, damaged)
	}
	if err := stream(func(w io.Writer) error { _, err := w.Write([]byte{1}); return err }, func(io.Reader) error { return away }); err != away {
		t.Errorf("got %v, want %v", err, away)
	}
}
