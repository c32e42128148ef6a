// How a node's agent proves itself to servers, and asks them for signatures.
#pragma once

#include "agent/client_host.hpp"
#include "agent/task_setup/task_identities.hpp"

namespace drover::agent {

// The node's id and secret never change.
[[nodiscard]] CallServer calls_as_node(ClientHost::AskServer ask, const schema::Node& node,
                                       std::string region);

// A registration gets the node's introduction token, where there is one; any other request stays.
// The file is read each time, so that a node that was refused needs no restart for a new token.
[[nodiscard]] client::RequestPtr with_introduction(client::RequestPtr request,
                                                   const Config& config);

}  // namespace drover::agent
