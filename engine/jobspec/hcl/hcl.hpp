// Programs outside this repository may still include this path.
#pragma once

#include "engine/hcl/hcl.hpp"
