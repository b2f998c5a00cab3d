"""Writes, copies, lists, reads and deletes with a client on its defaults: failover.py CLIENT URL BUCKET[/FOLDER] DIR BACK."""
import os
import sys

client, url, bucket, source, back = sys.argv[1:]
confined = "/" in bucket


def with_boto3():
    import boto3

    name, _, top = f"{bucket}/".partition("/")
    b = boto3.resource("s3", endpoint_url=url).Bucket(name)
    for name in os.listdir(source):
        b.upload_file(f"{source}/{name}", f"{top}first/{name}")
    for o in b.objects.filter(Prefix=top + "first/"):
        b.copy({"Bucket": b.name, "Key": o.key}, o.key.replace("first/", "second/"))
    for o in b.objects.filter(Prefix=top + "second/"):
        b.download_file(o.key, f"{back}/{os.path.basename(o.key)}")
    b.objects.filter(Prefix=top).delete()


def with_pyarrow():
    import pyarrow
    from pyarrow import fs, parquet

    s3 = fs.S3FileSystem(endpoint_override=url, region="us-east-1", request_timeout=600 if confined else None)  # only a failover tests the timeout
    for name in os.listdir(source):
        fs.copy_files(f"{source}/{name}", f"{bucket}/first/{name}", destination_filesystem=s3)
    table = pyarrow.table({"n": range(10000), "part": [n % 8 for n in range(10000)]})
    parquet.write_to_dataset(table, f"{bucket}/table", partition_cols=["part"], filesystem=s3, create_dir=not confined)  # that needs HeadBucket
    for f in s3.get_file_info(fs.FileSelector(f"{bucket}/first")):
        s3.copy_file(f.path, f"{bucket}/second/{f.base_name}")
    fs.copy_files(f"{bucket}/second", back, source_filesystem=s3)
    assert parquet.read_table(f"{bucket}/table", filesystem=s3).sort_by("n")["n"].equals(table["n"])
    s3.delete_dir_contents(bucket)


{"boto3": with_boto3, "pyarrow": with_pyarrow}[client]()
