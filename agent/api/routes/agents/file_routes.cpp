// The routes for an allocation's files: task logs and searches in them, the contents of its
// directory, and the archive of the data that migrates to its replacement.
#include "agent/api/answers/file_answer.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/streams/required_capabilities.hpp"
#include "engine/base/numbers.hpp"
#include "engine/base/quoted.hpp"

namespace drover::agent {
namespace {

using Wanted = FileRequest::Wanted;

// A task that never started has no log. Only a request that follows the log can wait for one.
bool may_have_written(const schema::Allocation& allocation, const std::string& task) {
    for (const auto& state : allocation.task_states()) {
        if (state.task() == task) return state.started_at() != 0;
    }
    return false;
}

// Parses the `origin` parameter. Returns false after sending an error response.
bool read_origin(const ExchangePtr& exchange, FileRequest& file_spec) {
    const std::string origin = exchange->text("origin");
    file_spec.from_end = origin == "end";
    if (origin.empty() || origin == "start" || origin == "end") return true;
    exchange->fail(400, "origin must be start or end");
    return false;
}

void read_logs(const ExchangePtr& exchange, const std::string& allocation) {
    const auto id = Uuid::from_text(allocation);
    if (!id) return exchange->fail(400, "must provide a valid alloc id");
    FileRequest file_spec;
    file_spec.allocation = *id;
    file_spec.task = exchange->text("task");
    file_spec.stream = exchange->text("type");
    const auto follow = exchange->truth("follow");
    const auto plain = exchange->truth("plain");
    const auto offset = exchange->integer("offset", 0);
    if (!follow || !plain || !offset) return;
    if (file_spec.task.empty()) return exchange->fail(400, "must provide task name");
    if (file_spec.stream != "stdout" && file_spec.stream != "stderr") {
        return exchange->fail(400, "must provide log type (stdout/stderr)");
    }
    if (!read_origin(exchange, file_spec)) return;
    file_spec.follow = *follow;
    file_spec.offset = *offset;
    auto request = exchange->allocation_request(*id, required_capability(file_spec));
    exchange->ask(std::move(request), [exchange, file_spec, plain = *plain](
                                          Exchange&, const schema::Response& response) {
        const auto node = Uuid::from_raw(response.allocation().node_id());
        if (!node)
            return exchange->fail(404,
                                  "Unknown allocation \"" + file_spec.allocation.text() + "\"");
        if (task_in(response.allocation(), file_spec.task) == nullptr)
            return exchange->fail(400, "unknown task name \"" + file_spec.task + "\"");
        if (!file_spec.follow && !may_have_written(response.allocation(), file_spec.task)) {
            return exchange->fail(
                404, "task \"" + file_spec.task + "\" not started yet. No logs available");
        }
        answer_with_files(exchange, *node, file_spec, plain ? FileForm::text : FileForm::frames);
    });
}

// Parses the parameters that all file operations share. Returns nullopt after sending an error
// response.
std::optional<FileRequest> file_request(const ExchangePtr& exchange, const std::string& allocation,
                                        Wanted what) {
    const auto id = Uuid::from_text(allocation);
    if (!id) {
        exchange->fail(400, "must provide a valid alloc id");
        return std::nullopt;
    }
    FileRequest file_spec;
    file_spec.allocation = *id;
    file_spec.wanted = what;
    file_spec.path = exchange->text("path");
    if (file_spec.path.empty() && what != Wanted::listing) {
        exchange->fail(400, "must provide a file name");
        return std::nullopt;
    }
    return file_spec;
}

void read_file(const ExchangePtr& exchange, const FileRequest& file_spec, FileForm form) {
    auto request =
        exchange->allocation_request(file_spec.allocation, required_capability(file_spec));
    exchange->ask(std::move(request), [exchange, file_spec, form](
                                          Exchange&, const schema::Response& response) {
        const auto node = Uuid::from_raw(response.allocation().node_id());
        if (node) return answer_with_files(exchange, *node, file_spec, form);
        exchange->fail(404, "Unknown allocation \"" + file_spec.allocation.text() + "\"");
    });
}

void read_part(const ExchangePtr& exchange, const std::string& allocation) {
    auto file_spec = file_request(exchange, allocation, Wanted::content);
    if (!file_spec) return;
    if (exchange->text("offset").empty()) return exchange->fail(400, "must provide an offset");
    const auto offset = exchange->integer("offset", 0);
    const auto limit = exchange->integer("limit", -1);
    if (!offset || !limit) return;
    file_spec->offset = *offset;
    // `nomad alloc fs -tail -n` requests the rest of a file with the limit -1 or 0.
    if (*limit > 0) file_spec->limit = *limit;
    read_file(exchange, *file_spec, FileForm::text);
}

void follow_file(const ExchangePtr& exchange, const std::string& allocation) {
    auto file_spec = file_request(exchange, allocation, Wanted::content);
    if (!file_spec) return;
    const auto follow = exchange->truth("follow", true);
    const auto plain = exchange->truth("plain");
    const auto offset = exchange->integer("offset", 0);
    if (!follow || !plain || !offset || !read_origin(exchange, *file_spec)) return;
    file_spec->follow = *follow;
    file_spec->offset = *offset;
    read_file(exchange, *file_spec, *plain ? FileForm::text : FileForm::frames);
}

void archive_allocation(const ExchangePtr& exchange, const std::string& allocation) {
    const auto id = Uuid::from_text(allocation);
    if (!id) return exchange->fail(404, "Unknown allocation \"" + allocation + "\"");
    read_file(exchange, FileRequest{.allocation = *id, .wanted = Wanted::kept}, FileForm::archive);
}

template <Wanted what, FileForm form>
void read_whole(const ExchangePtr& exchange, const std::string& allocation) {
    if (const auto file_spec = file_request(exchange, allocation, what))
        read_file(exchange, *file_spec, form);
}

Result<LogSearch> log_search_of(const Exchange& exchange) {
    const std::string type = exchange.text("type");
    if (type != "stdout" && type != "stderr")
        return fail(Errc::invalid_argument, "must provide log type (stdout/stderr)");
    LogSearch search;
    search.is_stderr = type == "stderr";
    search.is_regex = exchange.parameter("regex") != nullptr;
    if (search.is_regex && exchange.parameter("text") != nullptr)
        return fail(Errc::invalid_argument, "text and regex exclude each other; leave one out");
    search.pattern = exchange.text(search.is_regex ? "regex" : "text");
    search.before = exchange.text("before");
    for (const auto& [name, target] :
         {std::pair{"limit", &search.limit}, {"context", &search.context}}) {
        const std::string* const text = exchange.parameter(name);
        const auto number = text == nullptr ? *target : parse_number<std::uint32_t>(*text);
        if (!number)
            return fail(Errc::invalid_argument, std::string{name} + " is " +
                                                    drover::quoted(exchange.text(name)) +
                                                    "; write a number of lines");
        *target = *number;
    }
    return search;
}

void search_task_log(const ExchangePtr& exchange, const std::string& allocation) {
    const auto id = Uuid::from_text(allocation);
    if (!id) return exchange->fail(400, "must provide a valid alloc id");
    const auto search = log_search_of(*exchange);
    if (!search) return exchange->fail(400, search.error().message);
    const TaskRequest request{.allocation = *id,
                              .kind = TaskRequest::Kind::search_log,
                              .task = exchange->text("task"),
                              .search = *search};
    exchange->ask(exchange->allocation_request(*id, required_capability(request)),
                  [exchange, request](Exchange&, const schema::Response& response) {
                      const auto node = Uuid::from_raw(response.allocation().node_id());
                      if (!node || task_in(response.allocation(), request.task) == nullptr)
                          return exchange->fail(
                              400, "unknown task name " + drover::quoted(request.task));
                      answer_task_request(exchange, *node, request);
                  });
}

}  // namespace

Routes file_routes() {
    return {
        {on_get, "/v1/client/fs/logs/{id}", read_logs, "read-logs", raw_bytes},
        {on_get, "/v1/client/fs/ls/{id}", read_whole<Wanted::listing, FileForm::json>, "read-fs"},
        {on_get, "/v1/client/fs/stat/{id}", read_whole<Wanted::info, FileForm::json>, "read-fs"},
        {on_get, "/v1/client/fs/cat/{id}", read_whole<Wanted::content, FileForm::text>, "read-fs",
         raw_bytes},
        {on_get, "/v1/client/fs/readat/{id}", read_part, "read-fs", raw_bytes},
        {on_get, "/v1/client/fs/stream/{id}", follow_file, "read-fs", raw_bytes},
        {on_get, "/v1/client/allocation/{id}/snapshot", archive_allocation, "management",
         raw_bytes},
        {on_get, "/v1/client/fs/search/{id}", search_task_log, "read-logs"},
    };
}

}  // namespace drover::agent
