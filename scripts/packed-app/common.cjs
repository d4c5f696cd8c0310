// A CommonJS program. scripts/check-packed.mjs runs it.
'use strict';

const assert = require('node:assert').strict;
const { createClient, createNode } = require('mendlog');

assert.equal(typeof createNode, 'function');
assert.equal(createClient, require('mendlog/client').createClient);
