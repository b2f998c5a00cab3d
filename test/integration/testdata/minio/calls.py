"""Makes the calls of minio-py, and prints each name and outcome: calls.py ADDRESS ACCESS_KEY SECRET_KEY BUCKET."""
import io
import json
import sys
from datetime import datetime, timedelta, timezone
from xml.etree import ElementTree

import urllib3
from minio import Minio, S3Error
from minio import lifecycleconfig as ilm
from minio import select
from minio.commonconfig import AndOperator, ComposeSource, CopySource, Filter, SnowballObject, Tags
from minio.credentials import AssumeRoleProvider
from minio.datatypes import PostPolicy
from minio.deleteobjects import DeleteObject
from minio.helpers import md5sum_hash
from minio.objectlockconfig import ObjectLockConfig
from minio.retention import Retention
from minio.sse import SseS3
from minio.sseconfig import Rule, SSEConfig
from minio.versioningconfig import VersioningConfig

address, access, secret, plain = sys.argv[1:]
locked, slashes, settings = plain + "-locked", plain + "-slashes", plain + "-settings"
# An overloaded cluster answers 503, and minio-py alone would not repeat a POST.
web = urllib3.PoolManager(retries=urllib3.Retry(10, backoff_factor=0.2, status_forcelist=[503], allowed_methods=None))
c = Minio(address, access, secret, secure=False, http_client=web)
later = datetime.now(timezone.utc) + timedelta(days=3)
tags = Tags(for_object=True)
tags["kind"] = "a b"


def call(name, act, effect=lambda _: "ok"):
    """The outcome is what effect makes of the result, or the server's error code."""
    try:
        outcome = effect(act())
    except S3Error as e:
        outcome = e.code
    print(f"{name}\t{outcome}")


def put(key, data=b"hello", bucket=plain, **options):
    return c.put_object(bucket, key, io.BytesIO(data), len(data), **options)


def get(key, bucket=plain, **options):
    return c.get_object(bucket, key, **options).data.decode()


def keys(prefix, bucket=plain, recursive=True, **options):
    return [o.object_name for o in c.list_objects(bucket, prefix, recursive, **options)]


def describe(key, bucket=plain):
    o = c.stat_object(bucket, key)
    names = ["x-amz-meta-colour", "cache-control", "x-amz-server-side-encryption", "x-amz-object-lock-mode"]
    return [o.size, o.etag] + [o.metadata.get(name) for name in names]


def storage_class(key):
    return c.stat_object(plain, key).metadata.get("x-amz-storage-class")


def status(reply):
    return reply.status


def send(method, bucket, key, query, document="", digest=True):
    """Sends a document as another SDK writes it."""
    headers = {"Content-MD5": md5sum_hash(document)} if digest else {}
    return c._execute(method, bucket, key, document.encode(), headers, query)


def post(key, bucket=plain, **fields):
    policy = PostPolicy(bucket, later)
    policy.add_equals_condition("key", key)
    fields = {**c.presigned_post_policy(policy), "key": key, **fields, "file": ("f", b"posted")}
    return web.request("POST", f"http://{address}/{bucket}", fields=fields)


def objects():
    call("put_object", lambda: put("team/a", metadata={"colour": "red", "Cache-Control": "no-store"}, tags=tags), lambda _: describe("team/a"))
    call("put_object elsewhere", lambda: put("other/a"))
    call("put_object in parts", lambda: put("team/big", bytes(5 << 20) + b"end", part_size=5 << 20), lambda _: describe("team/big"))
    call("put_object encrypted", lambda: put("team/sse", sse=SseS3()), lambda _: describe("team/sse"))
    call("put_object of a folder", lambda: put("team/folder/", b""), lambda _: keys("team/folder"))
    call("put_object with signs", lambda: put("team/signs/ü +&%?"), lambda _: keys("team/signs/"))
    call("put_object with an ACL", lambda: put("team/acl", metadata={"x-amz-acl": "private"}))
    call("put_object with an unknown x-amz- header", lambda: c._put_object(plain, "team/a2", b"x", {"x-amz-colour": "red"}))
    call("put_object with a storage class", lambda: put("team/rr", metadata={"x-amz-storage-class": "REDUCED_REDUNDANCY"}), lambda _: storage_class("team/rr"))
    call("stat_object: x-amz-storage-class", lambda: storage_class("team/a"), str)
    call("put_object with X-Minio-Source-Mtime", lambda: c._put_object(plain, "team/a2", b"x", {"X-Minio-Source-Mtime": "2020-01-01T00:00:00Z"}),
         lambda _: "kept" if c.stat_object(plain, "team/a2").last_modified.year == 2020 else "dropped")
    call("get_object", lambda: get("team/a", offset=1, length=3), str)
    call("get_object beyond the end", lambda: get("team/a", offset=9))
    call("get_object if it matches", lambda: get("team/a", request_headers={"If-Match": "0"}))
    call("get_object of the null version", lambda: get("team/a", version_id="null"), str)
    call("get_object of a missing key", lambda: get("team/none"))
    call("stat_object of a missing key", lambda: describe("team/none"))
    call("copy_object", lambda: c.copy_object(plain, "team/l/copy", CopySource(plain, "team/a")), lambda _: describe("team/l/copy"))
    call("copy_object onto itself", lambda: c.copy_object(plain, "team/l/copy", CopySource(plain, "team/l/copy"), metadata={"colour": "blue"},
                                                          metadata_directive="REPLACE"), lambda _: describe("team/l/copy"))
    call("compose_object", lambda: c.compose_object(plain, "team/l/d/both", [ComposeSource(plain, "team/big"), ComposeSource(plain, "team/a")]),
         lambda _: describe("team/l/d/both"))
    for option in "use_api_v1", "include_version", "fetch_owner":
        call("list_objects " + option, lambda: keys("team/l/", recursive=False, **{option: True}), sorted)
    call("list_objects start_after", lambda: keys("team/l/", start_after="team/l/copy"), str)
    call("list_objects include_user_meta", lambda: next(c.list_objects(plain, "team/l/c", include_user_meta=True)),
         lambda o: [list(o.tags), o.metadata.get("X-Amz-Meta-Colour")])
    call("list_objects with a space in a tag", lambda: next(c.list_objects(plain, "team/l/c", include_user_meta=True)), lambda o: o.tags["kind"])
    call("set_object_tags", lambda: c.set_object_tags(plain, "team/big", tags), lambda _: c.get_object_tags(plain, "team/big"))
    call("delete_object_tags", lambda: c.delete_object_tags(plain, "team/big"), lambda _: c.get_object_tags(plain, "team/big"))
    call("remove_object", lambda: c.remove_object(plain, "team/l/copy"), lambda _: keys("team/l/"))
    call("remove_objects", lambda: c.remove_objects(plain, map(DeleteObject, ["team/l/d/both", "team/none", "other/a"])),
         lambda errors: [e.code for e in errors] + keys("team/l/"))
    query = select.SelectRequest("select * from S3Object", select.CSVInputSerialization(), select.CSVOutputSerialization())
    call("select_object_content", lambda: c.select_object_content(plain, "team/a", query).close())
    session = Minio(address, secure=False, credentials=AssumeRoleProvider(sts_endpoint="http://" + address, access_key=access, secret_key=secret))
    call("AssumeRoleProvider", lambda: session.get_object(plain, "team/a").data, str)


def bulk_uploads():
    def upload(folder, bucket=plain, **options):
        contents = [bytes([65 + i]) * (i**6) for i in range(10)]
        members = [SnowballObject(f"{folder}{i}", data=io.BytesIO(data), length=len(data), mod_time=datetime(2020, 6, 1)) for i, data in enumerate(contents)]
        c.upload_snowball_objects(bucket, members, **options)
        return [[md5sum_hash(get(key, bucket))] + describe(key, bucket) for key in keys(folder, bucket)] + keys("snowball", bucket)

    call("upload_snowball_objects", lambda: upload("team/bulk/"), str)
    call("upload_snowball_objects compressed", lambda: upload("team/gzip/", compression=True), str)
    call("upload_snowball_objects encrypted", lambda: upload("team/secret/", sse=SseS3()), str)
    call("upload_snowball_objects under retention", lambda: upload("team/bulk/", locked), str)
    call("upload_snowball_objects with tags", lambda: upload("team/tagged/", tags=tags),
         lambda _: "kept" if c.get_object_tags(plain, "team/tagged/1") else "dropped")
    call("upload_snowball_objects with mod_time", lambda: c.stat_object(plain, "team/bulk/1"), lambda o: "kept" if o.last_modified.year == 2020 else "dropped")


def links():
    put("team/public/page")
    page = f"http://{address}/{plain}/team/public/page"
    for query in "download", "v=1.2", "v1.2.3-beta", "fbclid=", "w=100&crop", "utm_source=mail", "&", "versionId=", "response-content-disposition=attachment":
        call("link with ?" + query, lambda: web.request("GET", f"{page}?{query}"), status)
    call("public link with response-content-type", lambda: web.request("GET", page + "?response-content-type=a/b"), status)
    call("CORS preflight", lambda: web.request("OPTIONS", page, headers={"Origin": "http://app.test", "Access-Control-Request-Method": "GET"}), status)
    call("presigned_get_object", lambda: web.request("GET", c.presigned_get_object(plain, "team/a", response_headers={"response-content-type": "a/b"})),
         lambda reply: [reply.data, reply.headers["Content-Type"]])
    call("presigned_put_object", lambda: web.request("PUT", c.presigned_put_object(locked, "team/link"), body=b"x"), lambda _: describe("team/link", locked))
    call("presigned_put_object with unsigned metadata",
         lambda: web.request("PUT", c.presigned_put_object(plain, "team/link"), body=b"x", headers={"x-amz-meta-colour": "red"}), status)
    call("presigned_post_policy", lambda: post("team/form"), lambda reply: [reply.status, get("team/form")])


def leading_slashes():
    call("put_object of /key", lambda: put("/team/lead"), lambda _: get("team/lead") and "ok")
    names = [f"/team/{i}" for i in range(8)]  # on every node
    call("trimmed put_object", lambda: [put(key, bucket=slashes) for key in names], lambda _: keys("team/", slashes))
    call("trimmed get_object", lambda: [get(key, slashes) for key in names], str)
    call("trimmed form", lambda: [post(key, slashes).status for key in names], lambda codes: codes + [get("team/1", slashes)])
    call("trimmed copy_object", lambda: c.copy_object(slashes, "//team/copy", CopySource(slashes, "/team/1")), lambda _: get("team/copy", slashes))
    call("trimmed upload in parts", lambda: complete("CompleteMultipartUpload", "/team/parts", slashes), str)
    call("trimmed list_objects", lambda: keys("/team/", slashes), len)
    call("trimmed remove_object", lambda: c.remove_object(slashes, "/team/0"), lambda _: keys("team/", slashes))
    call("trimmed remove_objects", lambda: list(c.remove_objects(slashes, map(DeleteObject, names))), lambda _: len(keys("team/", slashes)))


def locks():
    version = put("team/a", bucket=locked).version_id
    call("put_object under retention", lambda: describe("team/a", locked), str)
    call("parts under retention", lambda: complete("CompleteMultipartUpload", "team/parts", locked), str)
    call("put_object with a lock", lambda: put("team/held", bucket=locked, retention=Retention("GOVERNANCE", later), legal_hold=True),
         lambda _: c.is_object_legal_hold_enabled(locked, "team/held"))
    call("disable_object_legal_hold", lambda: c.disable_object_legal_hold(locked, "team/held"), lambda _: c.is_object_legal_hold_enabled(locked, "team/held"))
    call("is_object_legal_hold_enabled", lambda: c.is_object_legal_hold_enabled(locked, "team/a"), str)
    call("set_object_retention", lambda: c.set_object_retention(locked, "team/a", Retention("GOVERNANCE", later)),
         lambda _: c.get_object_retention(locked, "team/a").retain_until_date.date() == later.date())
    call("remove_object of a locked version", lambda: c.remove_object(locked, "team/a", version))
    call("remove_objects past the lock", lambda: list(c.remove_objects(locked, [DeleteObject("team/a", version)], True)),
         lambda errors: [len(errors)] + keys("team/a", locked, include_version=True))
    call("set_object_lock_config", lambda: c.set_object_lock_config(locked, ObjectLockConfig("GOVERNANCE", 2, "Days")),
         lambda _: c.get_object_lock_config(locked).duration)
    call("delete_object_lock_config", lambda: c.delete_object_lock_config(locked), lambda _: c.get_object_lock_config(locked).mode)


def bucket_settings():
    def lifecycle(name, **rule):
        config = ilm.LifecycleConfig([ilm.Rule(status="Enabled", rule_id=name, **rule)])
        call("set_bucket_lifecycle " + name, lambda: c.set_bucket_lifecycle(settings, config), lambda _: c.get_bucket_lifecycle(settings).rules[0].rule_id == name and "ok")

    call("bucket_exists", lambda: c.bucket_exists(plain), str)
    call("list_buckets", c.list_buckets, lambda buckets: plain in [b.name for b in buckets])
    call("make_bucket", lambda: c.make_bucket(plain + "-new"), lambda _: c.remove_bucket(plain + "-new"))
    call("make_bucket again", lambda: c.make_bucket(settings))
    call("remove_bucket with objects", lambda: c.remove_bucket(plain))
    for setting in "encryption", "lifecycle", "policy", "replication", "tags", "notification":
        call("get_bucket_" + setting, lambda: getattr(c, "get_bucket_" + setting)(settings), bool)
    call("set_bucket_tags", lambda: c.set_bucket_tags(settings, tags), lambda _: c.get_bucket_tags(settings))
    call("set_bucket_encryption", lambda: c.set_bucket_encryption(settings, SSEConfig(Rule.new_sse_s3_rule())),
         lambda _: c.get_bucket_encryption(settings).rule.sse_algorithm)
    statement = {"Sid": "", "Effect": "Allow", "Principal": {"AWS": ["*"]}, "Action": ["s3:GetObject"], "Resource": [f"arn:aws:s3:::{settings}/*"]}
    call("set_bucket_policy", lambda: c.set_bucket_policy(settings, json.dumps({"Version": "2012-10-17", "Statement": [statement, statement]})))
    call("set_bucket_versioning", lambda: c.set_bucket_versioning(settings, VersioningConfig("Enabled", "Disabled")),
         lambda _: c.get_bucket_versioning(settings).status)
    call("set_bucket_versioning with exclude_folders", lambda: c.set_bucket_versioning(settings, VersioningConfig("Enabled", exclude_folders=True)))
    month = ilm.Expiration(days=30)
    lifecycle("with a prefix", rule_filter=Filter(prefix="a/"), expiration=month)
    lifecycle("without a filter", expiration=month)
    lifecycle("with And", rule_filter=Filter(AndOperator("", tags)), expiration=month)
    for setting in "encryption", "lifecycle", "policy", "tags", "notification":
        call("delete_bucket_" + setting, lambda: getattr(c, "delete_bucket_" + setting)(settings))


def complete(root, key="team/parts", bucket=plain, part="", beside=""):
    upload = {"uploadId": ElementTree.fromstring(send("POST", bucket, key, {"uploads": ""}).data).findtext("{*}UploadId")}
    etag = send("PUT", bucket, key, {**upload, "partNumber": "1"}, "part", digest=False).headers["ETag"]
    send("POST", bucket, key, upload, f"<{root}>{beside}<Part><ETag>{etag}</ETag><PartNumber>1</PartNumber>{part}</Part></{root}>")
    return get(key, bucket)


def other_sdks():
    def rule(name, inner, root="LifecycleConfiguration"):
        call("lifecycle " + name, lambda: send("PUT", settings, None, {"lifecycle": ""}, f"<{root}><Rule><Status>Enabled</Status>{inner}</Rule></{root}>"))

    def delete(name, inner, prolog=""):
        call("delete " + name, lambda: send("POST", plain, None, {"delete": ""}, f"{prolog}<Delete>{inner}</Delete>"))

    for root in "CompletedMultipartUpload", "CompleteMultipartUploadRequest", "MultipartUpload":
        call("completion as " + root, lambda: complete(root), str)
    call("completion with listed parts", lambda: complete("CompleteMultipartUpload", part="<Size>4</Size><LastModified/><ChecksumCRC32/>"), str)
    days = "<Expiration><Days>9</Days></Expiration>"
    rule("with another root", "<Filter/>" + days, "BucketLifecycleConfiguration")
    rule("with a prefix and an empty filter", "<Prefix>a</Prefix><Filter/>" + days)
    rule("with defaults", "<Filter/><Expiration><Days>9</Days><ExpiredObjectAllVersions>false</ExpiredObjectAllVersions></Expiration>")
    rule("with a misspelt filter", "<filter><Prefix>a</Prefix></filter>" + days)
    target = "<Object><Key>team/none</Key><VersionId/></Object>"
    delete("with an empty Quiet", "<Quiet/>" + target)
    delete("with True", "<Quiet>True</Quiet>" + target)
    for encoding in "utf8", "ISO-8859-1", "us-ascii", "utf-16":
        delete("declared as " + encoding, target, f'<?xml version="1.0" encoding="{encoding}"?>')
    delete("without objects", "<Quiet>true</Quiet>")
    delete("with a misspelt version", "<Object><Key>team/none</Key><VersionID>null</VersionID></Object>")
    call("tag without a value", lambda: send("PUT", plain, "team/a", {"tagging": ""}, "<Tagging><TagSet><Tag><Key>k</Key></Tag></TagSet></Tagging>"))
    call("legal hold with another root", lambda: send("PUT", locked, "team/held", {"legal-hold": ""}, "<ObjectLockLegalHold><Status>OFF</Status></ObjectLockLegalHold>"))
    call("object lock without a digest", lambda: send("PUT", locked, None, {"object-lock": ""},
         "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>", digest=False))


for group in objects, bulk_uploads, links, leading_slashes, locks, bucket_settings, other_sdks:
    group()
