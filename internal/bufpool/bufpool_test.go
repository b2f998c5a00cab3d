package bufpool

import "testing"

func TestGetHoldsEverySizeWithBoundedWaste(t *testing.T) {
	for shift := range 25 {
		for _, n := range []int{1<<shift - 1, 1 << shift, 1<<shift + 1<<shift/8, 1<<shift + 1<<shift/8 + 1} {
			b := Get(n)
			if len(b) != n || cap(b) > max(2*n, capacityOf(smallestClass)) {
				t.Errorf("Get(%d) has length %d and capacity %d", n, len(b), cap(b))
			}
			Put(b)
		}
	}
}

func TestPutIgnoresForeignBuffers(t *testing.T) {
	for range 100 {
		Put(nil)
		Put(make([]byte, 1000))
		if b := Get(capacityOf(10)); cap(b) != capacityOf(10) {
			t.Fatalf("capacity %d, want %d", cap(b), capacityOf(10))
		}
	}
}
