// Turns the words of a `drover` command into what the real command line would send.
#pragma once

#include <optional>
#include <string>

#include "engine/schema/request.pb.h"
#include "engine/state/view.hpp"
#include "sim/script/workloads/waits/command_text.hpp"

namespace drover::sim {

struct CommandCall {
    schema::Request request;  // for the servers; it has no body if a task is resumed
    struct ResumedTask {
        Uuid allocation;
        std::string task;
    };
    std::optional<ResumedTask> resumed{};  // the request goes to the allocation's node
    std::optional<Uuid> switched_off{};    // the operator switches this node off first
    bool awaits_node_down{};  // the servers have not missed that node yet, so the request must wait
    bool needs_nodes{};       // the servers alone cannot end the wait
    // The simulated servers create no root key by themselves. This call does, and the command is
    // translated again afterwards.
    bool is_preparation{};
};

// The command reads `view` where the real one asks the servers first. The error is `unsupported` if
// the words are no command of a wait, and has another code if the real command would fail.
[[nodiscard]] Result<CommandCall> call_of(const ShellWords& words, const state::StateView& view,
                                          const std::string& region, const Uuid& fresh_id);

}  // namespace drover::sim
