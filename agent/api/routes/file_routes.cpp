// Files of allocations: the output of their tasks, what lies in their directories, and an archive
// of what the tasks keep for the next allocation.
#include "agent/api/http/file_answer.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/streams/required_capabilities.hpp"

namespace drover::agent {
namespace {

using Wanted = FileRequest::Wanted;

// A task that never started has no log: only a request that follows the log can wait for one.
bool may_have_written(const schema::Allocation& allocation, const std::string& task) {
    for (const auto& state : allocation.task_states()) {
        if (state.task() == task) return state.started_at() != 0;
    }
    return false;
}

// False where it was wrong; the request is then answered.
bool read_origin(const ExchangePtr& exchange, FileRequest& wanted) {
    const std::string origin = exchange->text("origin");
    wanted.from_end = origin == "end";
    if (origin.empty() || origin == "start" || origin == "end") return true;
    exchange->fail(400, "origin must be start or end");
    return false;
}

void read_logs(const ExchangePtr& exchange, const std::string& allocation) {
    const auto id = Uuid::from_text(allocation);
    if (!id) return exchange->fail(400, "must provide a valid alloc id");
    FileRequest wanted;
    wanted.allocation = *id;
    wanted.task = exchange->text("task");
    wanted.stream = exchange->text("type");
    const auto follow = exchange->truth("follow");
    const auto plain = exchange->truth("plain");
    const auto offset = exchange->integer("offset", 0);
    if (!follow || !plain || !offset) return;
    if (wanted.task.empty()) return exchange->fail(400, "must provide task name");
    if (wanted.stream != "stdout" && wanted.stream != "stderr") {
        return exchange->fail(400, "must provide log type (stdout/stderr)");
    }
    if (!read_origin(exchange, wanted)) return;
    wanted.follow = *follow;
    wanted.offset = *offset;
    auto request = exchange->allocation_question(*id, need_for(wanted));
    exchange->ask(std::move(request), [exchange, wanted, plain = *plain](
                                          Exchange&, const schema::Response& response) {
        const auto node = Uuid::from_raw(response.allocation().node_id());
        if (!node)
            return exchange->fail(404, "Unknown allocation \"" + wanted.allocation.text() + "\"");
        if (task_in(response.allocation(), wanted.task) == nullptr)
            return exchange->fail(400, "unknown task name \"" + wanted.task + "\"");
        if (!wanted.follow && !may_have_written(response.allocation(), wanted.task)) {
            return exchange->fail(
                404, "task \"" + wanted.task + "\" not started yet. No logs available");
        }
        answer_with_files(exchange, *node, wanted, plain ? FileForm::text : FileForm::frames);
    });
}

// What the actions on files have in common; none where the request is answered already.
std::optional<FileRequest> file_request(const ExchangePtr& exchange, const std::string& allocation,
                                        Wanted what) {
    const auto id = Uuid::from_text(allocation);
    if (!id) {
        exchange->fail(400, "must provide a valid alloc id");
        return std::nullopt;
    }
    FileRequest wanted;
    wanted.allocation = *id;
    wanted.wanted = what;
    wanted.path = exchange->text("path");
    if (wanted.path.empty() && what != Wanted::listing) {
        exchange->fail(400, "must provide a file name");
        return std::nullopt;
    }
    return wanted;
}

void read_file(const ExchangePtr& exchange, const FileRequest& wanted, FileForm form) {
    auto request = exchange->allocation_question(wanted.allocation, need_for(wanted));
    exchange->ask(
        std::move(request), [exchange, wanted, form](Exchange&, const schema::Response& response) {
            const auto node = Uuid::from_raw(response.allocation().node_id());
            if (node) return answer_with_files(exchange, *node, wanted, form);
            exchange->fail(404, "Unknown allocation \"" + wanted.allocation.text() + "\"");
        });
}

void read_part(const ExchangePtr& exchange, FileRequest wanted) {
    if (exchange->text("offset").empty()) return exchange->fail(400, "must provide an offset");
    const auto offset = exchange->integer("offset", 0);
    const auto limit = exchange->integer("limit", -1);
    if (!offset || !limit) return;
    wanted.offset = *offset;
    // `nomad alloc fs -tail -n` asks for the rest of a file with the limit -1.
    if (*limit >= 0) wanted.limit = *limit;
    read_file(exchange, wanted, FileForm::text);
}

void follow_file(const ExchangePtr& exchange, FileRequest wanted) {
    const auto follow = exchange->truth("follow", true);
    const auto plain = exchange->truth("plain");
    const auto offset = exchange->integer("offset", 0);
    if (!follow || !plain || !offset || !read_origin(exchange, wanted)) return;
    wanted.follow = *follow;
    wanted.offset = *offset;
    read_file(exchange, wanted, *plain ? FileForm::text : FileForm::frames);
}

}  // namespace

void route_client_snapshot(const ExchangePtr& exchange, const std::string& allocation) {
    if (!exchange->is_get()) return exchange->invalid_method();
    const auto id = Uuid::from_text(allocation);
    if (!id) return exchange->fail(404, "Unknown allocation \"" + allocation + "\"");
    read_file(exchange, FileRequest{.allocation = *id, .wanted = Wanted::kept}, FileForm::archive);
}

void route_client_files(const ExchangePtr& exchange, const Rest& rest) {
    if (rest.empty()) return exchange->fail(404, "");
    const std::string& action = rest[0];
    const bool known = action == "logs" || action == "ls" || action == "stat" || action == "cat" ||
                       action == "readat" || action == "stream";
    if (!known || rest.size() != 2) return exchange->fail(404, "Invalid method");
    if (!exchange->is_get()) return exchange->invalid_method();
    if (action == "logs") return read_logs(exchange, rest[1]);
    const auto what = action == "ls"     ? Wanted::listing
                      : action == "stat" ? Wanted::info
                                         : Wanted::content;
    const auto wanted = file_request(exchange, rest[1], what);
    if (!wanted) return;
    if (action == "readat") return read_part(exchange, *wanted);
    if (action == "stream") return follow_file(exchange, *wanted);
    read_file(exchange, *wanted, action == "cat" ? FileForm::text : FileForm::json);
}

}  // namespace drover::agent
