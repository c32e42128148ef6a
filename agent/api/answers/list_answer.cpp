// Fetches a list in chunks and streams it. See list_answer.hpp. A long list is not a consistent
// snapshot: it may or may not include a concurrent change. It carries the index of its first chunk,
// so a following blocking query misses no change.
#include "agent/api/answers/list_answer.hpp"

#include <mutex>
#include <optional>
#include <utility>
#include <variant>

#include "agent/api/http/list_cache.hpp"
#include "agent/crypto/digests.hpp"
#include "engine/state/query/query.hpp"

namespace drover::agent {
namespace {

// The number of rows that a server scans before it serves other requests, about a millisecond of
// work.
constexpr int turn_size = 200;

class LongList : public std::enable_shared_from_this<LongList> {
public:
    LongList(ExchangePtr exchange, std::shared_ptr<schema::Request> request,
             std::variant<PrintItems, RowPrinter> print)
        : exchange_{std::move(exchange)},
          request_{std::move(request)},
          print_{std::move(print)},
          name_{ListCache::name_of(exchange_->request())},
          cached_{exchange_->list_cache().find(name_)},
          pretty_{exchange_->wants_pretty()} {}

    void start() {
        schema::Query& query = *request_->mutable_query();
        const std::string page = exchange_->text("per_page");
        if (page.empty() || page == "0") query.set_turn_size(turn_size);
        if (cached_ && state::is_list(query)) query.set_known_index(cached_->index);
        recall_rows(query);
        exchange_->query(request_,
                         [self = shared_from_this()](Exchange&, const schema::Response& response) {
                             self->begin(response);
                         });
    }

private:
    void begin(const schema::Response& response) {
        if (response.unchanged() && cached_ && !response.filtered())
            return exchange_->answer(cached_, response);
        const bool goes_on = request_->query().turn_size() != 0 && !response.next_token().empty();
        if (!goes_on) return answer_whole(response);
        {
            const std::lock_guard lock{mutex_};
            body_ = exchange_->begin_answer(response);
            body_->on_writable([weak = weak_from_this()] {
                if (const auto self = weak.lock()) self->write();
            });
        }
        exchange_->responder().on_disconnect([weak = weak_from_this()] {
            if (const auto self = weak.lock()) self->end();
        });
        send_chunk(response);
    }

    // Each chunk has its own entry in the cache. The servers validate its rows one by one, so it
    // also serves a list that ACLs have filtered.
    void recall_rows(schema::Query& query) {
        if (!std::holds_alternative<RowPrinter>(print_)) return;
        rows_name_ = std::to_string(chunks_++) + name_;
        known_rows_ = exchange_->list_cache().find(rows_name_);
        name_known_rows(known_rows_, query);
    }

    // Returns an empty text if the response is malformed.
    std::string list_text(const schema::Response& response) {
        if (const auto* const printer = std::get_if<RowPrinter>(&print_)) {
            const CachedListPtr rows = merge_rows(known_rows_, response, *printer);
            if (rows && response.has_rows()) exchange_->list_cache().keep(rows_name_, rows);
            return rows ? exchange_->as_wanted(rows->body) : "";
        }
        schema::JsonPrinter out{last_bytes_ + last_bytes_ / 64};
        std::get<PrintItems>(print_)(response, out.raw("["));
        std::string text = exchange_->as_wanted(out.raw("]").take());
        last_bytes_ = text.size();
        return text;
    }

    void answer_whole(const schema::Response& response) {
        const bool by_index = state::is_list(request_->query());
        // An ACL-filtered list is not cached, because the caller's permissions can change while the
        // list's index does not.
        const bool is_kept = (by_index || response.has_allocations()) && !response.filtered();
        // A job's allocation list needs a digest, because its index does not change when an old
        // allocation is collected or the job is replaced.
        const std::string digest =
            is_kept && !by_index ? login::sha256_of(response.allocations().SerializeAsString())
                                 : "";
        // One change wakes all watchers of a list. The first one serializes it, and the others
        // reuse the cached result.
        CachedListPtr answer = is_kept ? exchange_->list_cache().find(name_) : nullptr;
        const bool is_current = answer && answer->index == response.index() &&
                                (by_index ? answer != cached_ : answer->digest == digest);
        if (!is_current) {
            CachedList printed = exchange_->prepared(list_text(response), response);
            if (printed.body.empty()) return exchange_->fail(500, "a server sent a malformed list");
            printed.digest = digest;
            answer = std::make_shared<const CachedList>(std::move(printed));
            if (is_kept) exchange_->list_cache().keep(name_, answer);
        }
        exchange_->answer(answer, response);
    }

    void send_chunk(const schema::Response& response) {
        // Each chunk's brackets are stripped, and one pair encloses the whole list.
        const std::string_view closing = pretty_ ? "\n]\n" : "]";
        std::string text = list_text(response);
        if (text.empty()) return end();
        if (text.starts_with("[]")) {
            text.clear();
        } else {
            text.resize(text.find_last_not_of('\n', text.rfind(']') - 1) + 1);
            if (std::exchange(any_, true)) text.front() = ',';
        }
        next_token_ = response.next_token();
        if (next_token_.empty()) text += any_ ? closing : pretty_ ? "[]\n" : "[]";
        waiting_ = std::move(text);
        write();
    }

    // This function is called again when a slow reader has caught up.
    void write() {
        const auto self = shared_from_this();
        {
            const std::lock_guard lock{mutex_};
            if (!body_) return;
            kept_alive_ = self;  // nothing else owns this object while it waits for the reader
            const auto written = body_->take(waiting_);
            if (!written && written.error().code == Errc::overloaded) return;
            kept_alive_.reset();
            if (!written) return body_.reset();
            if (next_token_.empty()) return body_->finish();
        }
        ask_for_more();
    }

    void end() {
        const std::lock_guard lock{mutex_};
        kept_alive_.reset();
        body_.reset();
    }

    void ask_for_more() {
        auto request = std::make_shared<schema::Request>(*request_);
        request->set_request_id(exchange_->backend().mint().raw());
        schema::Query& query = *request->mutable_query();
        query.set_min_index(0);
        query.set_wait_ns(0);
        query.set_known_index(0);
        query.set_next_token(next_token_);
        recall_rows(query);
        exchange_->ask(std::move(request),
                       [self = shared_from_this()](Exchange&, const schema::Response& response) {
                           self->send_chunk(response);
                       });
    }

    const ExchangePtr exchange_;
    const std::shared_ptr<schema::Request> request_;  // not modified after it is sent
    const std::variant<PrintItems, RowPrinter> print_;
    const std::string name_;
    const CachedListPtr cached_;
    const bool pretty_;
    std::mutex mutex_;
    std::optional<io::HttpBody> body_;  // destroying it without finish() aborts the connection
    std::shared_ptr<LongList> kept_alive_;
    std::string waiting_, next_token_;
    std::size_t last_bytes_ = cached_ ? cached_->body.size() : 0;  // a guess for the next text
    std::size_t chunks_{};
    std::string rows_name_;
    CachedListPtr known_rows_;  // of the chunk that was requested last
    bool any_{false};
};

}  // namespace

void answer_list(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request,
                 ListItems items) {
    answer_printed_list(
        exchange, std::move(request),
        [items = std::move(items)](const schema::Response& response, schema::JsonPrinter& out) {
            for (const schema::JsonValue& item : items(response))
                out.separate().raw(schema::print_json(item));
        });
}

void answer_printed_list(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request,
                         PrintItems print) {
    std::make_shared<LongList>(exchange, std::move(request), std::move(print))->start();
}

void answer_list_by_row(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request,
                        RowPrinter printer) {
    std::make_shared<LongList>(exchange, std::move(request), std::move(printer))->start();
}

void answer_cached_object(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request,
                          std::string (*print)(const schema::Response& response)) {
    (void)exchange->wants_pretty();  // the parameter has its effect through the cache's key
    std::string name = ListCache::name_of(exchange->request());
    CachedListPtr known = exchange->list_cache().find(name);
    name_known_rows(known, *request->mutable_query());
    exchange->query(std::move(request), [name = std::move(name), known = std::move(known), print](
                                            Exchange& one, const schema::Response& response) {
        if (response.unchanged() && known) return one.answer(known, response);
        const auto& hashes = response.rows().hashes();
        // One change wakes all watchers of the object, and the first one prints it.
        CachedListPtr text = one.list_cache().find(name);
        if (!text || !std::ranges::equal(text->row_hashes, hashes)) {
            CachedList printed = one.prepared(one.as_wanted(print(response)), response);
            printed.body.shrink_to_fit();
            printed.row_hashes.assign(hashes.begin(), hashes.end());
            text = std::make_shared<const CachedList>(std::move(printed));
            if (!hashes.empty()) one.list_cache().keep(name, text);
        }
        one.answer(text, response);
    });
}

}  // namespace drover::agent
