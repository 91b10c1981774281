" SPDX-FileCopyrightText: The Troupe authors
" SPDX-License-Identifier: Apache-2.0
"
" Marks contracts of Troupe in Vim. Copy this file to ~/.vim/syntax/troupe.vim and add to ~/.vimrc:
"
"     autocmd BufRead,BufNewFile *.troupe setfiletype troupe
"     autocmd FileType troupe setlocal commentstring=//%s equalprg=troupec\ fmt\ -

if exists('b:current_syntax')
    finish
endif

syntax keyword troupeStructure contract revision import enum message error service reserved
syntax keyword troupeClause oneway stream raises deadline idempotent permit
syntax keyword troupeType bool u8 u16 u32 u64 i8 i16 i32 i64 f32 f64 text bytes ref
syntax keyword troupeBoolean true false
syntax match troupeNumber /\<\d[0-9A-Za-z.]*\>/
" The name behind a number is a name, whatever else it may mean.
syntax match troupeMember /\(\<\d\+\s\+\)\@<=\h\w*\(\s*[:;(]\)\@=/
syntax region troupeString start=/"/ skip=/\\./ end=/"/ oneline
syntax match troupeComment /\/\/.*/ contains=troupeTodo
syntax match troupeDoc /\/\/\/.*/
syntax keyword troupeTodo TODO FIXME contained

highlight default link troupeStructure Structure
highlight default link troupeClause Keyword
highlight default link troupeType Type
highlight default link troupeBoolean Boolean
highlight default link troupeNumber Number
highlight default link troupeMember Identifier
highlight default link troupeString String
highlight default link troupeComment Comment
highlight default link troupeDoc SpecialComment
highlight default link troupeTodo Todo

let b:current_syntax = 'troupe'
