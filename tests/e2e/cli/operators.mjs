// An operator's jobs on one hub: restoring chosen objects, erasure and usage.
import { Site } from "./operators/site.mjs";
import { testOperators } from "./operators/suite.mjs";

testOperators(Site);
