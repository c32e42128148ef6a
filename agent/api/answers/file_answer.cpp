#include "agent/api/answers/file_answer.hpp"

#include <atomic>
#include <mutex>

#include "agent/streams/required_capabilities.hpp"
#include "engine/base/base64.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/views/feeds.hpp"
#include "io/runtime/background.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;
using Wanted = FileRequest::Wanted;

FileForm form_of(TaskRequest::Kind kind) {
    using enum TaskRequest::Kind;
    if (kind == collect_node || kind == collect_allocation) return FileForm::empty;
    const bool has_no_result =
        kind == restart || kind == signal || kind == change_hours || kind == abandon_cluster;
    return has_no_result ? FileForm::done : FileForm::result;
}

std::string frame(const FileChunk& chunk) {
    JsonValue json = JsonValue::Object{};
    // "Offset" is the position after the data, because a polling client requests that offset next.
    const std::int64_t end = chunk.offset + std::ssize(chunk.bytes);
    if (end != 0) json.set("Offset", end);
    if (!chunk.bytes.empty()) json.set("Data", base64_encoded(chunk.bytes));
    json.set("File", chunk.file);
    if (!chunk.event.empty()) json.set("FileEvent", chunk.event);
    return schema::print_json(json);
}

// The headers are sent only with the first chunk or at the end, so a read that fails immediately
// returns an error status and not an empty 200.
class FileAnswer : public std::enable_shared_from_this<FileAnswer> {
public:
    FileAnswer(ExchangePtr exchange, FileForm form) : exchange_{std::move(exchange)}, form_{form} {}

    using Begin = std::function<std::unique_ptr<FileStream>(FileReceiver)>;

    void start(const Begin& begin, bool waits_for_content) {
        FileReceiver receiver;
        receiver.on_chunk = [self = shared_from_this()](const FileChunk& chunk) {
            return self->chunk(chunk);
        };
        receiver.on_end = [self = shared_from_this()](const std::optional<Error>& error) {
            self->end(error);
        };
        exchange_->responder().on_disconnect([weak = weak_from_this()] {
            if (const auto self = weak.lock()) self->disconnected();
        });
        // A client that follows a log gets the headers immediately, before there is any content.
        if (waits_for_content) open();
        auto reading = begin(std::move(receiver));
        const std::lock_guard lock{mutex_};
        reading_ = std::move(reading);
        if (gone_) reap();
    }

private:
    ChunkResult chunk(const FileChunk& chunk) {
        if (form_ == FileForm::result) {
            result_ += chunk.bytes;
            return ChunkResult::yes;
        }
        open();
        if (gone_) return ChunkResult::never;
        const bool framed = form_ == FileForm::frames;
        if (chunk.bytes.empty() && (!framed || chunk.event.empty())) return ChunkResult::yes;
        const auto written = body_->write(framed ? frame(chunk) : chunk.bytes);
        if (written) return ChunkResult::yes;
        return written.error().code == Errc::overloaded ? ChunkResult::later : ChunkResult::never;
    }

    void end(const std::optional<Error>& error) {
        const std::lock_guard lock{mutex_};
        if (error && !body_) {
            exchange_->fail(status_for(*error), error->message);
        } else if (error) {
            body_.reset();  // abort, so that the partial body does not look complete
        } else if (form_ == FileForm::result) {
            answer_result();
        } else if (form_ == FileForm::empty) {
            exchange_->answer_empty();
        } else if (form_ == FileForm::done) {
            exchange_->answer(JsonValue::Object{{"Index", 0}, {"LastContact", 0}});
        } else {
            if (!body_) body_.emplace(exchange_->responder().stream(200, headers()));
            body_->finish();
        }
        gone_ = true;
        reap();
    }

    // Nomad returns 400 if fs/stream does not find its file. A missing allocation is still 404.
    [[nodiscard]] unsigned status_for(const Error& error) const {
        const bool lacks_file =
            error.code == Errc::not_found && error.message.starts_with("cannot find ");
        if (lacks_file && exchange_->request().path.starts_with("/v1/client/fs/stream/"))
            return 400;
        return error.code == Errc::conflict ? 409 : views::status_of(error);
    }

    void answer_result() const {
        const auto json = schema::parse_json(result_);
        if (json) return exchange_->answer(*json);
        exchange_->fail(500, "the node's response is not JSON: " + json.error().message);
    }

    void open() {
        const std::lock_guard lock{mutex_};
        if (!body_) body_.emplace(exchange_->responder().stream(200, headers()));
    }

    void disconnected() {
        const std::lock_guard lock{mutex_};
        gone_ = true;
        reap();
    }

    // A stream must not be destroyed by its own callback, and this thread must not wait for it.
    void reap() {
        if (reading_) io::destroy_in_background(std::move(reading_));
    }

    [[nodiscard]] const char* content_type() const {
        if (form_ == FileForm::archive) return "application/x-tar";
        return form_ == FileForm::text ? "text/plain" : "application/json";
    }

    [[nodiscard]] io::HttpFields headers() const {
        // Tasks control these files, so a browser must never render one as a page of the agent.
        return {{"Content-Type", content_type()},
                {"X-Content-Type-Options", "nosniff"},
                {"Content-Security-Policy", "default-src 'none'; sandbox"}};
    }

    ExchangePtr exchange_;
    FileForm form_;
    std::mutex mutex_;
    std::optional<io::HttpBody> body_;
    std::atomic<bool> gone_{false};
    std::string result_;
    std::unique_ptr<FileStream> reading_;
};

}  // namespace

void answer_with_files(const ExchangePtr& exchange, const Uuid& node, FileRequest request,
                       FileForm form) {
    request.token = exchange->token();
    request.region = exchange->other_region();
    // Following a task's log waits for output, so a missing file is not an error and the headers
    // can go first.
    const bool waits = request.follow && request.wanted == Wanted::output;
    std::make_shared<FileAnswer>(exchange, form)
        ->start(
            [&](FileReceiver receiver) {
                return exchange->backend().read_files(node, std::move(request),
                                                      std::move(receiver));
            },
            waits);
}

void answer_task_request(const ExchangePtr& exchange, const Uuid& node, TaskRequest task_request) {
    const FileForm form = form_of(task_request.kind);
    task_request.token = exchange->token();
    task_request.region = exchange->other_region();
    std::make_shared<FileAnswer>(exchange, form)
        ->start(
            [&](FileReceiver receiver) {
                return exchange->backend().execute(node, std::move(task_request),
                                                   std::move(receiver));
            },
            false);
}

void ask_node_of_allocation(const ExchangePtr& exchange, const TaskRequest& task_request) {
    const Uuid& id = task_request.allocation;
    exchange->ask(exchange->allocation_request(id, required_capability(task_request)),
                  [exchange, task_request](Exchange&, const schema::Response& response) {
                      const auto node = Uuid::from_raw(response.allocation().node_id());
                      if (node) return answer_task_request(exchange, *node, task_request);
                      exchange->fail(
                          404, "Unknown allocation \"" + task_request.allocation.text() + "\"");
                  });
}

}  // namespace drover::agent
