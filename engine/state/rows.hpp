// Includes the row messages of all kinds, for files that iterate over all tables.
#pragma once

#include "engine/schema/entry.pb.h"
#include "engine/schema/periodic_launch.pb.h"
#include "engine/schema/quota.pb.h"
#include "engine/schema/rebalance.pb.h"
