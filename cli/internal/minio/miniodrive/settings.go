package miniodrive

import (
	"bytes"
	"encoding/json"
	"errors"

	"github.com/ais/ais"
)

const (
	settingsFolder = SystemFolder + "/buckets"
	settingsSuffix = "/.metadata.bin"

	documentMax = 16 << 20 // of one of MinIO's own objects
)

// document returns the content of one of MinIO's own objects, or nil if there is none.
func (d *Drive) document(base, key string) ([]byte, error) {
	o, err := d.object(base, key)
	if ais.IsKind(err, ais.NotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return d.content(o)
}

func (d *Drive) content(o *Object) ([]byte, error) {
	v := o.Version("")
	if v == nil || v.Marker {
		return nil, nil
	}
	if v.Size > documentMax {
		return nil, ais.Errorf(ais.Corrupt, "it has %d bytes", v.Size)
	}
	var b bytes.Buffer
	err := d.WriteRange(&b, o, v, 0, v.Size)
	return b.Bytes(), err
}

// refuseDamaged is for a file that may restrict access, so that nothing can be imported without it.
func (d *Drive) refuseDamaged(what string, err error) error {
	if ais.IsKind(err, ais.Denied) || ais.IsKind(err, ais.Unavailable) {
		return err
	}
	return d.refuse("the file of %s is damaged (%v)", what, err)
}

// subresources are the S3 names of the documents in the settings of a bucket.
var subresources = map[string]string{
	"PolicyConfigJSON": "policy", "NotificationConfigXML": "notification", "LifecycleConfigXML": "lifecycle",
	"ObjectLockConfigXML": "object-lock", "VersioningConfigXML": "versioning", "EncryptionConfigXML": "encryption",
	"TaggingConfigXML": "tagging", "QuotaConfigJSON": "quota", "ReplicationConfigXML": "replication", "CorsConfigXML": "cors",
}

// settings returns the documents of a bucket, by their S3 names.
func (d *Drive) settings(bucket string) (map[string][]byte, error) {
	encoded, err := d.document(settingsFolder, bucket+settingsSuffix)
	documents := map[string][]byte{}
	if err == nil && encoded != nil {
		err = decodeSettings(encoded, documents)
	}
	if err != nil {
		return nil, d.refuseDamaged("the settings of bucket "+bucket, err)
	}
	return documents, nil
}

func decodeSettings(encoded []byte, into map[string][]byte) error {
	rest, known := bytes.CutPrefix(encoded, []byte{1, 0, 1, 0})
	if !known {
		return errors.New("its format is unknown")
	}
	in := &values{rest: rest}
	in.fields(func(name string) {
		if subresources[name] == "" {
			in.skip()
		} else if text := in.bytes(); len(text) > 0 {
			into[subresources[name]] = text
		}
	})
	return in.err
}

// decodeJSON decodes one of MinIO's own objects. Its errors quote no content, which includes secret keys.
func (d *Drive) decodeJSON(what string, text []byte, into any) error {
	if !bytes.HasPrefix(text, []byte("{")) {
		return d.refuse("its users and configuration are encrypted")
	}
	if json.Unmarshal(text, into) != nil {
		return d.refuseDamaged(what, errors.New("it is not the expected JSON"))
	}
	return nil
}
