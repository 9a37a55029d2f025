// `lockstepctl files …`.
#include "node/ctl/words.hpp"

namespace lockstep::ctl {
namespace {

using command_line::within;

using FilesAct = int (*)(const Common&, const FilesWords&);

Word at_member(const char* name, const char* what, const Common& common, FilesAct act,
               void (*declare)(Word&, FilesWords&) = nullptr) {
  Word word(name, what);
  auto& words = word.keep<FilesWords>();
  if (declare != nullptr) declare(word, words);
  word.flag("--at ID", within(words.at, 1, 1000),
            "the member; otherwise the first server that answers");
  asks_servers(word, common, [&common, &words, act] { return act(common, words); });
  return word;
}

void declare_search(Word& word, FilesWords& words) {
  word.argument("TEXT", words.text, "its name, or words of it");
  word.flag("--words", words.by_words, "files with all these words in their names");
  word.flag("--everywhere", words.everywhere, "ask others even if it is there, and wait for all");
  word.flag("--ttl N", within(words.ttl, 1, 255), "hops it goes");
}

void declare_fetch(Word& word, FilesWords& words) {
  word.argument("NAME", words.text, "of the file");
}

}  // namespace

Word files_word(const Common& common) {
  Word files("files", "Shared files of one member");
  files.words = {
      at_member("directory", "Whom it knows, and who of them is there", common, files_directory),
      at_member("logout", "Make it leave the search until a login or a restart", common,
                files_logout),
      at_member("login", "Make it return", common, files_login),
      at_member("list", "What it offers", common, files_list),
      at_member("index", "Make it read its shared folder again", common, files_index),
      at_member("search", "Who has a file", common, files_search, declare_search),
      at_member("fetch", "Make it take a file from whoever has it, and wait until it is there",
                common, files_fetch, declare_fetch)};
  return files;
}

}  // namespace lockstep::ctl
