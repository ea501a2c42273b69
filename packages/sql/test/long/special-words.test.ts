import { describeSpecialWords } from '../suites/special-words.js'

describeSpecialWords()
