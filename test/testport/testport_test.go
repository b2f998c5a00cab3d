package testport

import "testing"

func TestPortsOfOneTestAreNotGivenToAnother(t *testing.T) {
	taken := map[int]bool{}
	for range 200 {
		port := Take(t, 24)
		for p := port; p < port+24; p++ {
			if taken[p] {
				t.Fatalf("port %d was given twice", p)
			}
			taken[p] = true
		}
	}
	port := Take(t, 1)
	if claims, ok := claim(port, 1); ok {
		release(claims)
		t.Errorf("port %d can be claimed although it is", port)
	}
	var given int
	t.Run("inner", func(t *testing.T) { given = Take(t, 1) })
	claims, ok := claim(given, 1)
	if !ok {
		t.Errorf("port %d is still claimed after its test", given)
	}
	release(claims)
}
