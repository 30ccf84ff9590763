// Tenants on two hubs. Objects are created on one, and written through the other.
import { Cluster } from "./operators/cluster.mjs";
import { testTenants } from "./tenants/suite.mjs";

testTenants(Cluster);
