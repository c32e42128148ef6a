#include "agent/streams/node_request.hpp"

#include <utility>

#include "agent/streams/migration_token.hpp"
#include "agent/streams/node_request.pb.h"
#include "engine/schema/stream.pb.h"
#include "io/disk/durable_file.hpp"

namespace drover::agent {
namespace {

// These bytes are appended to a request. Protobuf parses concatenated messages as one message, and
// earlier releases ignore the unknown field.
std::string caller_bytes(const Credential& credential) {
    if (credential.token.empty() && credential.node_id.empty()) return {};
    wire::NodeRequest opening;
    opening.mutable_caller()->set_token(credential.token);
    opening.mutable_caller()->set_node_id(credential.node_id);
    opening.mutable_caller()->set_data_proof(credential.data_proof);
    return opening.SerializeAsString();
}

std::string opening_for_output(const Uuid& node, const FileRequest& request) {
    schema::LogStreamOpening opening;
    opening.set_node_id(node.raw());
    opening.set_allocation_id(request.allocation.raw());
    opening.set_task(request.task);
    opening.set_stream(request.stream);
    opening.set_follow(request.follow);
    opening.set_from_end(request.from_end);
    opening.set_offset(request.offset);
    return opening.SerializeAsString() + caller_bytes({request.token});
}

FileRequest read(const wire::ReadFile& message) {
    FileRequest request;
    request.wanted = static_cast<FileRequest::Wanted>(message.wanted());
    request.path = message.path();
    request.follow = message.follow();
    request.from_end = message.from_end();
    request.offset = message.offset();
    if (message.has_limit()) request.limit = message.limit();
    return request;
}

// A wish crosses the wire as its number.
static_assert(int{wire::ChangeHours::PAUSE} ==
                  static_cast<int>(TaskRequest::ScheduleOverride::pause) &&
              int{wire::ChangeHours::RUN} == static_cast<int>(TaskRequest::ScheduleOverride::run) &&
              int{wire::ChangeHours::SCHEDULED} ==
                  static_cast<int>(TaskRequest::ScheduleOverride::scheduled));

// Returns nullopt for any other kind of request.
std::optional<TaskRequest> read_task_request(const Uuid& allocation,
                                             const wire::NodeRequest& message) {
    using Kind = TaskRequest::Kind;
    if (message.has_restart_tasks()) {
        const auto& restart = message.restart_tasks();
        return TaskRequest{allocation, Kind::restart, restart.task(), restart.all_tasks()};
    }
    if (message.has_signal_tasks()) {
        const auto& signal = message.signal_tasks();
        return TaskRequest{allocation, Kind::signal, signal.task(), false, signal.signal()};
    }
    if (message.has_tell_hours())
        return TaskRequest{allocation, Kind::tell_hours, message.tell_hours().task()};
    // A wish that is not valid comes from a later release.
    if (const auto& change = message.change_hours();
        message.has_change_hours() && wire::ChangeHours::Wish_IsValid(change.wish())) {
        return TaskRequest{.allocation = allocation,
                           .kind = Kind::change_hours,
                           .task = change.task(),
                           .hours = static_cast<TaskRequest::ScheduleOverride>(change.wish())};
    }
    if (message.has_usage_history()) {
        const wire::MeasureUse& usage = message.usage_history();
        return usage.of_node() ? TaskRequest{{}, Kind::node_usage}
                               : TaskRequest{allocation, Kind::allocation_usage, usage.task()};
    }
    if (message.has_search_log()) {
        const wire::SearchLog& log = message.search_log();
        return TaskRequest{.allocation = allocation,
                           .kind = Kind::search_log,
                           .task = log.task(),
                           .search = {log.is_stderr(), log.is_regex(), log.pattern(), log.before(),
                                      log.limit(), log.context()}};
    }
    if (message.has_tell_checks()) return TaskRequest{allocation, Kind::tell_checks};
    if (message.has_measure_use()) {
        const wire::MeasureUse& use = message.measure_use();
        return TaskRequest{
            allocation, use.of_node() ? Kind::measure_node : Kind::measure_allocation, use.task()};
    }
    if (message.has_collect_garbage()) {
        const bool of_node = message.collect_garbage().of_node();
        return TaskRequest{allocation, of_node ? Kind::collect_node : Kind::collect_allocation};
    }
    if (!message.has_tell_identity()) return std::nullopt;
    const bool renews = message.tell_identity().renews();
    return TaskRequest{allocation, renews ? Kind::renew_identity : Kind::tell_identity};
}

void write_search(const TaskRequest& operation, wire::SearchLog& out) {
    out.set_task(operation.task);
    out.set_is_stderr(operation.search.is_stderr);
    out.set_is_regex(operation.search.is_regex);
    out.set_pattern(operation.search.pattern);
    out.set_before(operation.search.before);
    out.set_limit(operation.search.limit);
    out.set_context(operation.search.context);
}

std::optional<DebugRequest> read_inspection(const wire::NodeRequest& opening) {
    const wire::Inspect& message = opening.inspect();
    if (!opening.has_inspect() || !wire::Inspect::Kind_IsValid(message.kind())) return std::nullopt;
    return DebugRequest{static_cast<DebugRequest::Kind>(message.kind()),
                        Uuid::from_raw(opening.node_id()),
                        message.server(),
                        message.subject(),
                        message.other_form(),
                        message.seconds(),
                        opening.caller().token()};
}

}  // namespace

Credential node_credential(const Config& config, const Uuid& node) {
    const auto text = io::read_file(config.client_dir() + "/secret-id", 0, 36);
    const auto secret = text ? Uuid::from_text(*text) : std::nullopt;
    if (!secret) return {};
    return {.node_id = node.raw(), .node_secret = secret->text()};
}

std::string opening_for_migration(const Uuid& node, const Uuid& allocation,
                                  const Credential& replacement) {
    wire::NodeRequest opening;
    opening.set_node_id(node.raw());
    opening.set_allocation_id(allocation.raw());
    opening.mutable_send_data();
    Credential shown = replacement;
    if (!replacement.node_secret.empty())
        shown.data_proof = migration_token(replacement.node_secret, allocation);
    return opening.SerializeAsString() + caller_bytes(shown);
}

std::string opening_for(const Uuid& node, const FileRequest& request) {
    if (request.wanted == FileRequest::Wanted::output) return opening_for_output(node, request);
    if (request.wanted == FileRequest::Wanted::kept)
        return opening_for_migration(node, request.allocation, {request.token});
    wire::NodeRequest opening;
    opening.set_node_id(node.raw());
    opening.set_allocation_id(request.allocation.raw());
    wire::ReadFile& file = *opening.mutable_read_file();
    file.set_wanted(static_cast<wire::ReadFile::Wanted>(request.wanted));
    file.set_path(request.path);
    file.set_follow(request.follow);
    file.set_from_end(request.from_end);
    file.set_offset(request.offset);
    if (request.limit) file.set_limit(*request.limit);
    return opening.SerializeAsString() + caller_bytes({request.token});
}

std::string opening_for(const Uuid& node, const TaskRequest& operation) {
    wire::NodeRequest opening;
    opening.set_node_id(node.raw());
    opening.set_allocation_id(operation.allocation.raw());
    const bool of_node = operation.kind == TaskRequest::Kind::measure_node;
    if (of_node || operation.kind == TaskRequest::Kind::measure_allocation) {
        opening.mutable_measure_use()->set_of_node(of_node);
        opening.mutable_measure_use()->set_task(operation.task);
    } else if (operation.kind == TaskRequest::Kind::collect_node ||
               operation.kind == TaskRequest::Kind::collect_allocation) {
        opening.mutable_collect_garbage()->set_of_node(operation.kind ==
                                                       TaskRequest::Kind::collect_node);
    } else if (operation.kind == TaskRequest::Kind::change_hours) {
        opening.mutable_change_hours()->set_task(operation.task);
        opening.mutable_change_hours()->set_wish(
            static_cast<wire::ChangeHours::Wish>(operation.hours));
    } else if (operation.kind == TaskRequest::Kind::search_log) {
        write_search(operation, *opening.mutable_search_log());
    } else if (operation.kind == TaskRequest::Kind::node_usage) {
        opening.mutable_usage_history()->set_of_node(true);
    } else if (operation.kind == TaskRequest::Kind::allocation_usage) {
        opening.mutable_usage_history()->set_task(operation.task);
    } else if (operation.kind == TaskRequest::Kind::tell_checks) {
        opening.mutable_tell_checks();
    } else if (operation.kind == TaskRequest::Kind::tell_hours) {
        opening.mutable_tell_hours()->set_task(operation.task);
    } else if (operation.kind == TaskRequest::Kind::tell_identity ||
               operation.kind == TaskRequest::Kind::renew_identity) {
        opening.mutable_tell_identity()->set_renews(operation.kind ==
                                                    TaskRequest::Kind::renew_identity);
    } else if (operation.kind == TaskRequest::Kind::restart) {
        opening.mutable_restart_tasks()->set_task(operation.task);
        opening.mutable_restart_tasks()->set_all_tasks(operation.all_tasks);
    } else {
        opening.mutable_signal_tasks()->set_task(operation.task);
        opening.mutable_signal_tasks()->set_signal(operation.signal);
    }
    return opening.SerializeAsString() + caller_bytes({operation.token});
}

std::string opening_for(const Uuid& node, const ExecRequest& operation) {
    wire::NodeRequest opening;
    opening.set_node_id(node.raw());
    opening.set_allocation_id(operation.allocation.raw());
    wire::RunCommand& command = *opening.mutable_run_command();
    command.set_task(operation.task);
    for (const auto& argument : operation.arguments) command.add_arguments(argument);
    command.set_tty(operation.tty);
    return opening.SerializeAsString() + caller_bytes({operation.token});
}

std::string opening_for(const DebugRequest& inspection) {
    wire::NodeRequest opening;
    if (inspection.node) opening.set_node_id(inspection.node->raw());
    wire::Inspect& message = *opening.mutable_inspect();
    message.set_kind(static_cast<wire::Inspect::Kind>(inspection.kind));
    message.set_server(inspection.server);
    message.set_subject(inspection.subject);
    message.set_other_form(inspection.other_form);
    message.set_seconds(inspection.seconds);
    return opening.SerializeAsString() + caller_bytes({inspection.token});
}

std::string opening_for_region(const std::string& region, const std::string& opening) {
    wire::NodeRequest message;
    message.mutable_for_region()->set_region(region);
    message.mutable_for_region()->set_opening(opening);
    return message.SerializeAsString();
}

std::optional<NodeRequest> read_opening(const std::string& bytes) {
    schema::LogStreamOpening output;
    wire::NodeRequest other;
    if (!output.ParseFromString(bytes) || !other.ParseFromString(bytes)) return std::nullopt;
    NodeRequest request{Uuid::from_raw(output.node_id()), {}, {}, {}};
    request.credential = {.token = other.caller().token(),
                          .node_id = other.caller().node_id(),
                          .data_proof = other.caller().data_proof()};
    const auto allocation = Uuid::from_raw(output.allocation_id());
    request.inspection = read_inspection(other);
    request.region = other.for_region().region();
    request.inner_opening = other.for_region().opening();
    if (!allocation || request.inspection) return request;
    request.operation = read_task_request(*allocation, other);
    if (request.operation) return request;
    if (other.has_run_command()) {
        const auto& message = other.run_command();
        request.command = ExecRequest{*allocation,
                                      message.task(),
                                      {message.arguments().begin(), message.arguments().end()},
                                      message.tty()};
        return request;
    }
    request.file = FileRequest{*allocation,     output.task(),     output.stream(),
                               output.follow(), output.from_end(), output.offset()};
    if (other.has_read_file()) request.file = read(other.read_file());
    if (other.has_send_data()) request.file->wanted = FileRequest::Wanted::kept;
    request.file->allocation = *allocation;
    return request;
}

}  // namespace drover::agent
