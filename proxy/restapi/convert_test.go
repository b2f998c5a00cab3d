package restapi

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/api/client"
)

func TestClientHasCurrentWireTypes(t *testing.T) {
	sources, _ := filepath.Glob("wire*.go")
	sources = slices.DeleteFunc(sources, func(name string) bool { return strings.HasSuffix(name, "_test.go") })
	copies, _ := filepath.Glob("client/wire*_gen.go")
	if len(sources) == 0 || len(sources) != len(copies) {
		t.Fatalf("%v are copied as %v: run 'go generate ./proxy/restapi'", sources, copies)
	}
	for _, name := range sources {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		copied, err := os.ReadFile("client/" + strings.TrimSuffix(name, ".go") + "_gen.go")
		if err != nil {
			t.Fatal(err)
		}
		_, copied, _ = bytes.Cut(copied, []byte("DO NOT EDIT.\n\n"))
		if !bytes.Equal(copied, bytes.Replace(source, []byte("package api\n"), []byte("package client\n"), 1)) {
			t.Errorf("%s differs from its copy in package client: run 'go generate ./proxy/restapi'", name)
		}
	}
}

// Every argument and result of an adapted method must survive the conversion, whether its parts are nil, empty or set.
func TestConversionLosesNothing(t *testing.T) {
	adapter, portable := reflect.TypeFor[*Client](), reflect.TypeFor[*client.Client]()
	converted := 0
	check := func(method string, here, there reflect.Type) {
		if here == there || here.Kind() == reflect.Func {
			return
		}
		converted++
		for _, length := range []int{-1, 0, 2} {
			original, between, back := reflect.New(here).Elem(), reflect.New(there).Elem(), reflect.New(here).Elem()
			populate(original, length, new(int64))
			assign(between, original)
			assign(back, between)
			want, wantErr := json.Marshal(original.Interface())
			got, gotErr := json.Marshal(between.Interface())
			if wantErr == nil && (gotErr != nil || !bytes.Equal(got, want)) || !reflect.DeepEqual(back.Interface(), original.Interface()) {
				t.Errorf("%s: %s changed in conversion:\n got %s\nwant %s", method, here, got, want)
			}
		}
	}
	for there := range portable.Methods() {
		here, adapted := adapter.MethodByName(there.Name)
		if !adapted { // newer than the deprecated client
			continue
		}
		for i := 1; i < here.Type.NumIn(); i++ {
			check(here.Name, here.Type.In(i), there.Type.In(i))
		}
		for i := range here.Type.NumOut() {
			check(here.Name, here.Type.Out(i), there.Type.Out(i))
		}
	}
	if converted < 50 {
		t.Errorf("only %d types were converted", converted)
	}
}

// populate gives every part of v a distinct value. Slices and maps get length elements; -1 leaves them and pointers nil.
func populate(v reflect.Value, length int, counter *int64) {
	*counter++
	switch kind := v.Kind(); {
	case !v.CanSet():
	case kind == reflect.Struct:
		for i := range v.NumField() {
			populate(v.Field(i), length, counter)
		}
	case kind == reflect.String:
		v.SetString(strings.Repeat("x", int(*counter%61)+1))
	case kind == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(*counter)
	case v.CanFloat():
		v.SetFloat(float64(*counter))
	case length < 0:
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		populate(v.Elem(), length, counter)
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), length, length))
		for i := range length {
			populate(v.Index(i), length, counter)
		}
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for range length {
			key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
			populate(key, length, counter)
			populate(value, length, counter)
			v.SetMapIndex(key, value)
		}
	}
}
