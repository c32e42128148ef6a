// Tests the conventions of the HTTP API against a real server. See README.md.
#include <gtest/gtest.h>

#include <sys/resource.h>
#include <zlib.h>

#include <deque>

#include "io/http/gzip.hpp"
#include "tests/e2e/harness/fleet.hpp"
#include "tests/e2e/harness/raw_connection.hpp"
#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

const std::string unknown_id = "12345678-abcd-efab-cdef-123456789abc";
const io::HttpFields takes_gzip{{"Accept-Encoding", "gzip"}};

std::string header(const io::HttpResponse& response, const std::string& name) {
    const std::string* const found = io::find_header(response.headers, name);
    return found == nullptr ? "none" : *found;
}

Json json_of(const io::HttpResponse& response) {
    EXPECT_EQ(response.status, 200U) << response.body;
    return schema::parse_json(response.body).value_or(Json{});
}

// Returns an empty string unless the input is one complete gzip stream.
std::string unpacked(std::string packed) {
    z_stream stream{};
    if (inflateInit2(&stream, MAX_WBITS + 16) != Z_OK) return {};
    std::string plain(std::size_t{8} << 20, '\0');
    stream.next_in = reinterpret_cast<Bytef*>(packed.data());
    stream.avail_in = static_cast<uInt>(packed.size());
    stream.next_out = reinterpret_cast<Bytef*>(plain.data());
    stream.avail_out = static_cast<uInt>(plain.size());
    plain.resize(::inflate(&stream, Z_FINISH) == Z_STREAM_END ? stream.total_out : 0);
    ::inflateEnd(&stream);
    return plain;
}

std::string ids_in(const Json& list) {
    std::string ids;
    for (const Json& one : items(list)) ids += text(one, {"ID"}) + " ";
    return ids;
}

class Conventions : public testing::Test {
protected:
    void start(const std::string& settings = "") {
        server_.emplace(server_block() + settings + "\nlimits { http_max_conns_per_client = 0 }\n",
                        "server-1");
        http_ = server_->connect();
        ASSERT_TRUE(server_->await_leader());
    }
    [[nodiscard]] std::uint16_t port() { return server_->http(); }

    io::HttpResponse send(const std::string& method, const std::string& target,
                          const std::string& body = {}, io::HttpFields headers = {}) {
        headers.emplace_back("X-Nomad-Token", token_);
        return http_->request(method, target, body, headers).value();
    }
    Json get(const std::string& target) { return json_of(send("GET", target)); }
    Json put(const std::string& target, const std::string& body = {}) {
        return json_of(send("PUT", target, body));
    }
    void put_job(const std::string& id, const std::string& more = "", int count = 0) {
        put("/v1/jobs", R"({"Job":{"ID":")" + id + R"(","Name":")" + id + "\"," + more +
                            R"("TaskGroups":[{"Name":"group","Count":)" + std::to_string(count) +
                            R"(,"Tasks":[{"Name":"task","Driver":"raw_exec",
                            "Config":{"command":"/bin/sleep"}}]}]}})");
    }
    Json search(const std::string& part, const std::string& query = "") {
        return put("/v1/search/fuzzy" + query, R"({"Context":"all","Text":")" + part + "\"}");
    }

    std::optional<TestAgent> server_;
    std::string token_;

private:
    std::unique_ptr<io::HttpClient> http_;
};

TEST_F(Conventions, status_codes_and_error_texts_are_what_clients_expect) {
    start();
    struct Row {
        std::string method, target, body;
        unsigned status;
        std::string answer;
    };
    const std::string enterprise = "Nomad Enterprise only endpoint";
    const std::string of_client = "/v1/client/allocation/" + unknown_id;
    const std::string unknown_allocation = "Unknown allocation \"" + unknown_id + "\"";
    for (const Row& row :
         std::vector<Row>{{"GET", "/v1/volumes?type=csi", "", 200, "[]"},
                          {"GET", "/v1/volumes/claims", "", 200, "[]"},
                          {"GET", "/v1/plugins?type=csi&filter=Provider==x", "", 200, "[]"},
                          {"GET", "/v1/volumes?type=tape", "", 404, "resource not found"},
                          {"GET", "/v1/volume/csi/data", "", 404, "volume not found"},
                          {"DELETE", "/v1/volume/host/data", "", 404, "volume not found"},
                          {"GET", "/v1/plugin/csi/disks", "", 404, "plugin not found"},
                          {"GET", "/v1/sentinel/policies", "", 501, enterprise},
                          {"PUT", "/v1/sentinel/policy/p", "{}", 501, enterprise},
                          {"PUT", "/v1/operator/license", "{}", 501, enterprise},
                          {"GET", "/v1/operator/license", "", 204, ""},
                          {"GET", "/v1/nothing", "", 404, ""},
                          {"GET", of_client + "/gc", "", 404, unknown_allocation},
                          {"GET", "/v1/client/fs/ls/" + unknown_id, "", 404, unknown_allocation},
                          {"GET", "/v1/allocation/" + unknown_id, "", 404, "alloc not found"},
                          {"PUT", "/v1/job//scale", "{}", 404, "job not found"},
                          {"GET", "/v1/client/allocation//exec", "", 307, ""},
                          {"PUT", "/v1/namespace", R"({"Name":"a b"})", 400,
                           "Invalid namespace: invalid name \"a b\". Write 1 to 128 letters, "
                           "digits and -"},
                          {"POST", "/v1/jobs/statuses", "{}", 400, "no jobs in request"},
                          {"GET", "/v1/jobs?per_page=x", "", 400,
                           "Expect a number for `per_page` query string parameter"},
                          {"PUT", "/v1/search/fuzzy", R"({"Text":"a"})", 500,
                           "fuzzy search query must be at least 2 characters, got 1"}}) {
        const auto response = send(row.method, row.target, row.body);
        EXPECT_EQ(response.status, row.status) << row.target;
        EXPECT_EQ(response.body, row.answer) << row.target;
        EXPECT_TRUE(header(response, "Date").ends_with(" GMT")) << row.target;
    }
    EXPECT_EQ(send("PUT", "/v1/volume/csi/data/create", "{}").status, 500U);
    EXPECT_EQ(send("GET", "/v1/jobs?region=mars").status, 500U);
    EXPECT_NE(text(put("/v1/agent/force-leave?node=nope"), {"Warning"}), "");
    EXPECT_EQ(header(send("GET", "/?a=b"), "Location"), "/ui/?a=b");
    EXPECT_TRUE(send("GET", "/ui/jobs").body.contains("<title>Drover</title>"));
    const RawConnection exec{port(), "GET " + of_client +
                                         "/exec?command=%5B%22ls%22%5D HTTP/1.1\r\nHost: a\r\n"
                                         "Upgrade: websocket\r\nConnection: Upgrade\r\n"
                                         "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
                                         "Sec-WebSocket-Version: 13\r\n\r\n"};
    EXPECT_TRUE(exec.receives("\x03\xf0" + unknown_allocation)) << "closed with 1008 and this";
}

TEST_F(Conventions, cors_is_allowed_only_on_the_same_routes_as_in_nomad) {
    start("http_api_response_headers {\nX-Frame-Options = \"DENY\"\n}");
    const auto allowed = [&](const char* method, const char* target) {
        const auto response = send("OPTIONS", target, "",
                                   {{"Origin", "http://a"},
                                    {"Access-Control-Request-Method", method},
                                    {"Access-Control-Request-Headers", "x-nomad-token"}});
        return response.status == 204 && header(response, "Access-Control-Allow-Origin") == "*" &&
               header(response, "Access-Control-Allow-Headers") == "x-nomad-token";
    };
    EXPECT_TRUE(allowed("GET", "/v1/client/stats"));
    EXPECT_TRUE(allowed("PUT", "/v1/var/a"));
    EXPECT_FALSE(allowed("PUT", "/v1/client/allocation/a/restart"));
    EXPECT_FALSE(allowed("GET", "/v1/jobs"));
    const auto response = send("GET", "/v1/vars", "", {{"Origin", "http://a"}});
    EXPECT_EQ(header(response, "Access-Control-Allow-Origin"), "*");
    EXPECT_EQ(header(response, "X-Frame-Options"), "DENY");
}

TEST_F(Conventions, the_allowed_cors_origin_is_configurable) {
    start("http_api_response_headers {\nAccess-Control-Allow-Origin = \"https://ours\"\n}");
    const auto response = send("GET", "/v1/vars", "", {{"Origin", "http://a"}});
    EXPECT_EQ(header(response, "Access-Control-Allow-Origin"), "https://ours");
}

TEST_F(Conventions, only_the_web_interface_gets_evaluations_without_an_empty_node_id) {
    start();
    put_job("web");
    const Json list = json_of(send("GET", "/v1/evaluations"));
    ASSERT_FALSE(items(list).empty());
    const std::string one = "/v1/evaluation/" + text(items(list).front(), {"ID"});
    const auto has_node_id = [&](const std::string& target, const io::HttpFields& headers) {
        const auto response = send("GET", target, "", headers);
        EXPECT_EQ(response.status, 200U) << target;
        return response.body.contains(R"("NodeID":"")");
    };
    for (const std::string& target : std::vector<std::string>{
             "/v1/evaluations", "/v1/job/web/evaluations", one, one + "?related=true"}) {
        EXPECT_TRUE(has_node_id(target, {})) << target;
        EXPECT_FALSE(has_node_id(target, {{"Referer", "http://a/ui/jobs"}})) << target;
        EXPECT_TRUE(has_node_id(target, {{"Referer", "http://a/board"}})) << target;
    }
}

TEST_F(Conventions, answers_are_compressed_unless_they_are_small_or_secret) {
    start();
    for (int i = 0; i < 210; ++i) put_job("job-" + std::to_string(i));
    for (const char* target : {"/v1/job/job-1/versions", "/v1/jobs?pretty"}) {
        // retry, because job statuses may change between the two reads
        EXPECT_TRUE(eventually([&] {
            return unpacked(send("GET", target, "", takes_gzip).body).size() ==
                   send("GET", target).body.size();
        })) << target;
    }
    const auto list = send("GET", "/v1/jobs", "", takes_gzip);
    EXPECT_EQ(header(list, "Transfer-Encoding"), "chunked");
    EXPECT_EQ(header(list, "Content-Encoding"), "gzip");
    EXPECT_EQ(items(schema::parse_json(unpacked(list.body)).value()).size(), 210U);
    EXPECT_EQ(send("HEAD", "/v1/jobs", "", takes_gzip).status, 200U);
    put("/v1/var/a", R"({"Items":{"a":")" + std::string(2000, 'a') + "\"}}");
    for (const char* target : {"/v1/var/a", "/v1/nodes"})
        EXPECT_EQ(header(send("GET", target, "", takes_gzip), "Content-Encoding"), "none");
}

TEST(Gzip, is_accepted_when_it_is_named_with_a_weight) {
    for (const char* encodings : {"gzip", "deflate, GZIP", "br;q=1.0, gzip;q=0.5"})
        EXPECT_TRUE(io::accepts_gzip({{"Accept-Encoding", encodings}})) << encodings;
    for (const char* encodings : {"", "identity", "gzip;q=0", "gzip; q=0.00", "notgzip", ";;\""})
        EXPECT_FALSE(io::accepts_gzip({{"Accept-Encoding", encodings}})) << encodings;
}

TEST_F(Conventions, head_of_an_endless_stream_ends_and_keeps_the_connection_usable) {
    start();
    const RawConnection line{
        port(), "HEAD /v1/event/stream HTTP/1.1\r\n\r\nGET /v1/recommendations HTTP/1.1\r\n\r\n"};
    EXPECT_TRUE(line.receives("Enterprise"));
}

TEST_F(Conventions, versions_are_diffed_against_the_requested_version_or_tag) {
    start();
    for (const std::string value : {"0", "1", "2"})
        put_job("web", R"("Meta":{"v":")" + value + "\"},");
    put("/v1/job/web/versions/good/tag", R"({"Version":1})");
    const auto changes = [&](const std::string& query) {
        std::string all;
        const Json answer = get("/v1/job/web/versions?diffs=true" + query);
        for (const Json& diff : items(at(answer, {"Diffs"}))) {
            for (const Json& field : items(at(diff, {"Fields"})))
                all += text(field, {"Old"}) + text(field, {"New"});
            all += ";";
        }
        return all;
    };
    EXPECT_EQ(changes(""), "12;01;");
    EXPECT_EQ(changes("&diff_version=0"), "02;01;;");
    EXPECT_EQ(changes("&diff_tag=good"), "12;;10;");
    EXPECT_EQ(send("GET", "/v1/job/web/versions?diffs=true&diff_tag=no").body,
              "tag \"no\" not found");
}

TEST_F(Conventions, statuses_show_the_job_that_changed_last_first_with_its_allocations) {
    start();
    const Fleet fleet{server_->rpc(), 1, Fleet::Duty::heartbeats};
    ASSERT_TRUE(fleet.wait_until_ready());
    put_job("parent", R"("Type":"batch","ParameterizedJob":{},)");
    put("/v1/job/parent/dispatch", "{}");
    put("/v1/jobs", R"({"Job":{"ID":"web","TaskGroups":[{"Name":"g","Count":2,
        "Tasks":[{"Name":"t","Driver":"mock_driver"}]}]}})");
    Json all;
    ASSERT_TRUE(eventually([&] {
        all = get("/v1/jobs/statuses");
        return items(at(items(all).at(0), {"Allocs"})).size() == 2;
    }));
    ASSERT_EQ(ids_in(all), "web parent ");
    EXPECT_EQ(number(items(all)[0], {"GroupCountSum"}), 2U);
    EXPECT_EQ(at(items(all)[0], {"LatestDeployment", "IsActive"}), Json{true});
    EXPECT_EQ(items(at(items(all)[1], {"ChildStatuses"})).size(), 1U);
    EXPECT_EQ(ids_in(get("/v1/jobs/statuses?reverse=true")), "parent web ");
    EXPECT_EQ(ids_in(get("/v1/jobs/statuses?filter=Type%3D%3Dbatch")), "parent ");
    EXPECT_EQ(ids_in(json_of(send("POST", "/v1/jobs/statuses", R"({"Jobs":[{"ID":"web"}]})"))),
              "web ");
    const std::string with_children = "/v1/jobs/statuses?include_children=true";
    std::string paged, token;
    for (int page = 0; page < 3; ++page) {
        const auto response = send("GET", with_children + "&per_page=1&next_token=" + token);
        paged += ids_in(json_of(response));
        token = header(response, "X-Nomad-NextToken");
    }
    EXPECT_EQ(token, "none");
    EXPECT_EQ(paged, ids_in(get(with_children)));
}

TEST_F(Conventions, a_cached_allocation_list_is_invalidated_even_if_its_index_is_unchanged) {
    start();
    const Fleet fleet{server_->rpc(), 1, Fleet::Duty::heartbeats};
    ASSERT_TRUE(fleet.wait_until_ready());
    put("/v1/jobs", R"({"Job":{"ID":"web","TaskGroups":[{"Name":"g","Count":1,
        "Tasks":[{"Name":"t","Driver":"mock_driver"}]}]}})");
    const std::string target = "/v1/job/web/allocations";
    ASSERT_TRUE(eventually([&] { return items(get(target)).size() == 1; }));
    ASSERT_EQ(send("DELETE", "/v1/job/web?purge=true").status, 200U);
    ASSERT_TRUE(
        eventually([&] { return text(items(get(target)).at(0), {"DesiredStatus"}) == "stop"; }));
    const auto before = send("GET", target);
    EXPECT_EQ(send("GET", target).body, before.body);
    put_job("web");
    const auto after = send("GET", target);
    EXPECT_EQ(header(after, "X-Nomad-Index"), header(before, "X-Nomad-Index"));
    EXPECT_TRUE(items(json_of(after)).empty()) << after.body;
}

TEST_F(Conventions, a_fuzzy_search_finds_parts_of_names_the_best_first_and_within_its_limit) {
    start();
    for (const char* id : {"my-web", "web-long", "WEB"}) put_job(id);
    EXPECT_EQ(ids_in(at(search("web"), {"Matches", "jobs"})), "WEB web-long my-web ");
    EXPECT_EQ(schema::print_json(items(at(search("bin"), {"Matches", "commands"})).at(0)),
              R"({"ID":"/bin/sleep","Scope":["default","WEB","group","task"]})");
    const std::string evaluation = text(items(get("/v1/evaluations")).at(0), {"ID"});
    EXPECT_EQ(ids_in(at(search(evaluation.substr(0, 8)), {"Matches", "evals"})), evaluation + " ");
    EXPECT_EQ(at(search("web"), {"Truncations", "jobs"}), Json{false});
    for (int i = 0; i < 20; ++i) put_job("z" + std::to_string(i));
    EXPECT_EQ(at(search("web"), {"Truncations", "jobs"}), Json{true});
    EXPECT_EQ(schema::print_json(at(put("/v1/search", R"({"Context":"volumes"})"), {"Matches"})),
              R"({"volumes":[]})");
}

TEST_F(Conventions, searches_and_statuses_show_a_token_only_what_it_may_read) {
    start("acl {\nenabled = true\n}");
    token_ = text(put("/v1/acl/bootstrap"), {"SecretID"});
    EXPECT_EQ(send("PUT", "/v1/namespace", R"({"Name":"web-space"})").status, 200U);
    put_job("web-open");
    put_job("web-listed", R"("Namespace":"web-space",)");
    put("/v1/var/web-secret?namespace=web-space", R"({"Items":{"a":"b"}})");
    EXPECT_EQ(ids_in(at(search("web", "?namespace=*"), {"Matches", "vars"})), "web-secret ");
    const Json policy = Json::Object{{"Name", "p"}, {"Rules", R"(
        namespace "default" { capabilities = ["read-job"] }
        namespace "web-space" { capabilities = ["list-jobs"] })"}};
    EXPECT_EQ(send("PUT", "/v1/acl/policy/p", schema::print_json(policy)).status, 200U);
    token_ = text(put("/v1/acl/token", R"({"Type":"client","Policies":["p"]})"), {"SecretID"});
    const Json found = search("web", "?namespace=*");
    EXPECT_EQ(ids_in(at(found, {"Matches", "jobs"})), "web-open ");
    EXPECT_EQ(ids_in(at(found, {"Matches", "vars"})), "");
    EXPECT_EQ(ids_in(get("/v1/jobs/statuses?namespace=*")), "web-open ");
    EXPECT_EQ(ids_in(json_of(send("POST", "/v1/jobs/statuses", R"({"Jobs":[{"ID":"web-open"},
        {"ID":"web-listed","Namespace":"web-space"}]})"))),
              "web-open ");
    EXPECT_EQ(send("GET", "/v1/jobs/statuses?namespace=web-space").status, 403U);
    EXPECT_EQ(send("PUT", "/v1/search/fuzzy", R"({"Text":"se","Context":"nodes"})").status, 403U);
}

// ---- misbehaving clients

TEST_F(Conventions, huge_headers_and_deep_json_are_refused_and_the_cluster_commits) {
    start();
    const std::string filler(std::size_t{100} << 10, 'a');
    EXPECT_TRUE(RawConnection(port(), "GET /v1/jobs HTTP/1.1\r\nX: " + filler).receives(" 431 "));
    EXPECT_TRUE(RawConnection(port(), "GET /" + filler).receives(" 431 "));
    EXPECT_TRUE(
        RawConnection(port(), "PUT /v1/jobs HTTP/1.1\r\nContent-Length: 99999999999\r\n\r\n")
            .receives(" 413 "));
    for (const char* target : {"/v1/jobs", "/v1/search/fuzzy", "/v1/jobs/statuses", "/v1/var/a"})
        EXPECT_EQ(send("POST", target, std::string(1'000'000, '[')).status, 400U) << target;
    EXPECT_EQ(send("GET", "/v1/jobs?filter=" + std::string(30'000, '(')).status, 400U);
    put_job("after");
}

TEST_F(Conventions, stalled_clients_block_neither_writes_nor_other_readers) {
    start();
    const std::string ballast = R"("Meta":{"a":")" + std::string(100'000, 'a') + "\"},";
    std::deque<RawConnection> stalled;
    const ConnectionOptions narrow{.receive_buffer = 4096};
    for (int i = 0; i < 4; ++i) {
        stalled.emplace_back(port(), "GET /v1/event/stream?topic=Job HTTP/1.1\r\n\r\n", narrow);
        stalled.emplace_back(port(), "PUT /v1/jobs HTTP/1.1\r\nContent-Length: 100\r\n\r\n{",
                             narrow);
    }
    for (int i = 0; i < 60; ++i) put_job("job-" + std::to_string(i), ballast);
    for (int i = 0; i < 4; ++i) {
        stalled.emplace_back(port(), "GET /v1/jobs?meta=true HTTP/1.1\r\n\r\n", narrow);
        EXPECT_TRUE(stalled.back().receives(" 200 "));
    }
    put_job("after");
    EXPECT_EQ(items(get("/v1/jobs")).size(), 61U);
}

TEST_F(Conventions, the_server_still_commits_with_ten_thousand_idle_connections) {
    raise_open_files_limit();
    rlimit files{};
    ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &files), 0);
    start();
    std::deque<RawConnection> idle;
    while (idle.size() < std::min<rlim_t>(10'000, files.rlim_cur - 100)) idle.emplace_back(port());
    put_job("meanwhile");
    idle.clear();
    EXPECT_TRUE(eventually([&] {
        return RawConnection(port(), "GET /v1/job/meanwhile HTTP/1.1\r\n\r\n").receives(" 200 ");
    }));
}

}  // namespace
}  // namespace drover::agent::cluster
