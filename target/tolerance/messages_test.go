package tolerance

import (
	"reflect"
	"testing"

	"github.com/ais/ais"
)

func TestReportSurvivesTheWire(t *testing.T) {
	sent := &Report{Node: 1 << 63, Map: 7, Cut: 5, Replicas: []Replicas{{Copies: 2, Disks: []byte{1, 2}, Slots: []byte{3}}},
		Sets: map[ais.BucketID][]ais.SetID{4: {1 << 63, 9}}, Lost: map[ais.BucketID]int{4: 3}, Damaged: 2}
	sent.Disks = []Disk{{ID: 1 << 63, Draining: true, Shares: []Share{{2, []byte{Whole}, []byte{3}}}, Missed: []byte{4}, Shards: []ais.VolumeID{8, 1<<63 + 1}, Room: 5}}
	sent.Backlogs = []Backlog{{2, []byte{1}, []byte{2}, []byte{3}}}
	answer := sent.Answer()
	b, err := answer.MarshalMsg(nil)
	if err != nil {
		t.Fatal(err)
	}
	var got Answer
	if _, err := got.UnmarshalMsg(b); err != nil || !reflect.DeepEqual(got.Report(), sent) {
		t.Errorf("got %+v, %v, want %+v", got, err, sent)
	}
}
