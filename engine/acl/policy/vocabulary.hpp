// Programs outside this repository may still include this path.
#pragma once

#include "engine/policy/vocabulary.hpp"
