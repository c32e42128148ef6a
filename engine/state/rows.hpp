// Includes the row messages of all kinds, for files that iterate over all tables. entry.proto
// imports all but one of them.
#pragma once

#include "engine/schema/entry.pb.h"
#include "engine/schema/periodic_launch.pb.h"
