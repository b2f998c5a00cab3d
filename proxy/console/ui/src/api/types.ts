// schema.d.ts is generated from api/openapi.yaml by `npm run check`.
import type { components } from "./schema";

export type Schema = components["schemas"];
export type Bucket = Schema["Bucket"];
export type Cluster = Schema["Cluster"];
export type ClusterNode = Schema["Node"];
export type Device = Schema["Device"];
export type Disk = Schema["Mountpath"];
export type Job = Schema["Xaction"];
export type Login = Schema["Login"];
export type LoginChoice = Schema["LoginChoice"];
export type LoginStart = Schema["LoginStart"];
export type StoredObject = Schema["Object"];
