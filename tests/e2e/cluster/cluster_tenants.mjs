// Tenants on two hubs. Objects are created on one, and written through the other.
import { Cluster } from "../cli/operators/cluster.mjs";
import { testTenants } from "../hub/tenants/suite.mjs";

testTenants(Cluster);
