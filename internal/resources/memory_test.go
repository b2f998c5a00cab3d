package resources

import (
	"math"
	"testing"
	"testing/fstest"
)

func TestCgroupMemory(t *testing.T) {
	for _, c := range []struct {
		name, groups string
		files        map[string]string
		want         int64
	}{
		{"no cgroup", "", nil, math.MaxInt64},
		{"v2 unlimited", "0::/a\n", map[string]string{"a/memory.max": "max"}, math.MaxInt64},
		{"v2 parent", "0::/a/b\n", map[string]string{"a/memory.max": "100", "a/b/memory.max": "200"}, 100},
		{"v2 high", "0::/\n", map[string]string{"memory.max": "200", "memory.high": "150"}, 150},
		{"v1", "3:cpu:/b\n4:memory:/a\n0::/\n", map[string]string{"memory/a/memory.limit_in_bytes": "300", "b/memory.max": "1"}, 300},
		{"v1 container", "4:memory:/docker/1\n", map[string]string{"memory/memory.limit_in_bytes": "400"}, 400},
	} {
		root := fstest.MapFS{"proc/self/cgroup": {Data: []byte(c.groups)}}
		for name, text := range c.files {
			root["sys/fs/cgroup/"+name] = &fstest.MapFile{Data: []byte(text + "\n")}
		}
		if got := cgroupMemory(root); got != c.want {
			t.Errorf("%s: got %d, want %d", c.name, got, c.want)
		}
	}
}
