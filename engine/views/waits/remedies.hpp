// The commands that end waits. Each can be pasted into a POSIX shell, whatever the names in it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "engine/state/view.hpp"

namespace drover::views {

struct Remedy {
    std::string command;
    std::string effect;  // what the command does or gives up
};

// Returns the text as one word of a shell's command line.
[[nodiscard]] std::string shell_word(std::string_view text);

namespace remedies {

[[nodiscard]] Remedy force_stop(const state::AllocationRow& row);
[[nodiscard]] Remedy replace(const state::AllocationRow& row, std::string effect);
[[nodiscard]] Remedy try_again(const state::AllocationRow& row);
[[nodiscard]] Remedy resume_task(const state::AllocationRow& row, std::string_view task);
[[nodiscard]] Remedy put_variable(std::string_view namespace_, std::string_view path);
[[nodiscard]] Remedy fence_node(const Uuid& node);
[[nodiscard]] Remedy force_drain(const Uuid& node);
[[nodiscard]] Remedy detach_volume(const state::JobKey& volume, const Uuid& node);
[[nodiscard]] Remedy reschedule(const schema::Job& job);
// `action` is a command of `drover deployment`.
[[nodiscard]] Remedy on_deployment(const schema::Deployment& deployment, std::string_view action,
                                   std::string effect);
// Ends the halt of a failed deployment.
[[nodiscard]] Remedy leave_failed_version(const state::StateView& view, const schema::Job& job);
// Gives up the placements of a group that fit nowhere. `placed` allocations of it stay.
[[nodiscard]] Remedy give_up_placements(const state::StateView& view, const schema::Job& job,
                                        const schema::TaskGroup& group, std::int64_t placed);

}  // namespace remedies
}  // namespace drover::views
