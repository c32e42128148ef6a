// What a restore brings back. See "What a restore does" in docs/operations/backup.md.
#pragma once

#include "sim/model/access/store.hpp"

namespace drover::sim::model::access {

struct Restore {
    const Store& saved;
    const Store& before;
    const Store& after;
};

// Says how the table differs from what the restore must have left, or returns "".
[[nodiscard]] std::string restore_fault(const Restore& restore, std::string_view table);

}  // namespace drover::sim::model::access
